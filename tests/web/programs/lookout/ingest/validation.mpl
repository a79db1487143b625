##! Report validation.

from Types.Issue import Report, known_levels
from Types.Failure import Failure

fn faults_of(report :: Report) -> Map<String, String> do
  let given = %{"message" => report.message, "level" => report.level}
  let checked = Changeset.cast(%{}, given, [:message, :level])
    |> Changeset.validate_required([:message, :level])
    |> Changeset.validate_length(:message, 1, 8000)
    |> Changeset.validate_inclusion(:level, known_levels())
  let faults = Changeset.errors(checked)
  if Map.size(report.tags) > 50 do
    Map.put(faults, "tags", "should be at most 50")
  else
    faults
  end
end

pub fn check_report(report :: Report) -> Report ! Failure do
  let faults = faults_of(report)
  if Map.size(faults) == 0 do
    Ok(report)
  else
    Err(Invalid(faults))
  end
end

pub fn read_report(text :: String) -> Report ! Failure do
  case Report.from_json(text) do
    Ok(report) -> check_report(report)
    Err(reason) -> Err(Invalid(%{"body" => reason}))
  end
end
