from Inbox import next

pub fn twice() = next() * 2

pub fn start() = Job.async(twice)
