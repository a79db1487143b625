fn main() do
  case Node.start_from_env() do
    Ok(status) -> Log.info("started: ${status.mode}")
    Err(reason) -> do
      Log.error("failed to start the node: ${reason}")
      # Report the failure to the shell or service manager.
      exit(1)
    end
  end
end
