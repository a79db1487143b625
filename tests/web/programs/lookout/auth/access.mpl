##! Authentication and authorization.

from Types.Account import User, Role
from Types.Failure import Failure, failure_response
from Services.Registry import current_pool
from Storage.Accounts import user_of_session
from Storage.Projects import project_of_key, find_project
from Storage.Teams import role_in_team

pub fn bearer_token(request :: Request) -> String? do
  let value = Request.header(request, "Authorization")?
  if String.starts_with(value, "Bearer ") do
    Some(String.trim(String.slice(value, 7, String.length(value))))
  else
    None
  end
end

pub fn current_user(request :: Request) -> User ! Failure do
  case bearer_token(request) do
    None -> Err(Denied("no token"))
    Some(token) -> do
      case user_of_session(current_pool(), token) do
        Ok(user) -> Ok(user)
        Err("not found") -> Err(Denied("the session is over"))
        Err(reason) -> Err(Broken(reason))
      end
    end
  end
end

# Returns the project that the request's API key belongs to.
pub fn current_project(request :: Request) -> String ! Failure do
  case Request.header(request, "X-Lookout-Key") do
    None -> Err(Denied("no API key"))
    Some(key) -> do
      case project_of_key(current_pool(), key) do
        Ok(project_id) -> Ok(project_id)
        Err("not found") -> Err(Denied("no such API key"))
        Err(reason) -> Err(Broken(reason))
      end
    end
  end
end

# Returns the current user if their role in the team is at least `least`.
pub fn require_role(request :: Request, team_id :: String, least :: Role) -> User ! Failure do
  let user = current_user(request)?
  let role = role_in_team(current_pool(), team_id, user.id)?
  if role >= least do
    Ok(user)
  else
    Err(Forbidden("${role} is not enough"))
  end
end

pub fn require_project(request :: Request, project_id :: String, least :: Role) -> User ! Failure do
  let project = find_project(current_pool(), project_id)?
  require_role(request, project.team_id, least)
end

fn is_public(method :: String, path :: String) -> Bool do
  case (method, path) do
    ("GET", "/health") -> true
    ("POST", "/api/v1/users") -> true
    ("POST", "/api/v1/sessions") -> true
    _ -> false
  end
end

# All but a few public routes require a session, or an API key for ingestion.
pub fn authenticate(request :: Request, next) -> Response do
  let path = Request.path(request)
  if is_public(Request.method(request), path) do
    next(request)
  else if String.starts_with(path, "/api/v1/ingest/") do
    case current_project(request) do
      Ok(_) -> next(request)
      Err(failure) -> failure_response(failure)
    end
  else
    case current_user(request) do
      Ok(_) -> next(request)
      Err(failure) -> failure_response(failure)
    end
  end
end
