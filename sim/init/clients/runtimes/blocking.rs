// The calls of this client are plain functions, which block.

impl Lock {
    /// `release` is called again if it fails and the lock does not expire.
    pub fn new(fencing_token: Option<u64>, release: impl FnMut() -> Result<(), Error> + Send + 'static) -> Lock {
        Lock { release: Box::new(release), fencing_token }
    }
}

/// Sends one request on a connection of its own, and follows no redirects.
pub fn send_http(address: &str, method: &str, path: &str, body: &str, cancel: &Cancel) -> Result<Response, Error> {
    exchange(address, &http_request(address, method, path, body), cancel, read_response)
}

/// Sends one line on a TCP connection of its own, and returns the first line of the reply.
pub fn send_line(address: &str, line: &str, cancel: &Cancel) -> Result<String, Error> {
    exchange(address, &format!("{}\n", line), cancel, read_line)
}
