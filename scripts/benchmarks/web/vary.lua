-- A script for wrk that gives each request its own cookie, as `load.request` does.

local before, after
local number = 0

function init()
  before, after = wrk.format():match("^(.-)########(.*)$")
end

function request()
  number = number + 1
  return string.format("%s%08x%s", before, number, after)
end
