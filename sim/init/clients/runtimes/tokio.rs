// The calls of this client are async. They only need the feature "rt" of tokio.

use std::future::Future;
use std::task::Poll;

impl Lock {
    /// `release` is called again if it fails and the lock does not expire.
    pub fn new<Released>(fencing_token: Option<u64>, mut release: impl FnMut() -> Released + Send + 'static) -> Lock
    where
        Released: Future<Output = Result<(), Error>>,
    {
        Lock { release: Box::new(move || finish(&Cancel::default(), async { release().await })), fencing_token }
    }
}

/// Sends one request on a connection of its own, and follows no redirects.
pub async fn send_http(address: &str, method: &str, path: &str, body: &str) -> Result<Response, Error> {
    exchange_in_thread(address.to_string(), http_request(address, method, path, body), read_response).await
}

/// Sends one line on a TCP connection of its own, and returns the first line of the reply.
pub async fn send_line(address: &str, line: &str) -> Result<String, Error> {
    exchange_in_thread(address.to_string(), format!("{}\n", line), read_line).await
}

struct CancelOnDrop(Cancel);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.cancel();
    }
}

async fn exchange_in_thread<T: Send + 'static>(address: String, text: String, read: fn(&mut dyn BufRead) -> Result<T, Error>) -> Result<T, Error> {
    let guard = CancelOnDrop(Cancel::default());
    let cancel = guard.0.clone();
    tokio::task::spawn_blocking(move || exchange(&address, &text, &cancel, read)).await?
}

/// Runs a call on this thread, and drops it if it is cancelled. All calls share one runtime, whose own thread drives their sockets, timers and tasks.
fn finish<T>(cancel: &Cancel, call: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    static RUNTIME: std::sync::OnceLock<tokio::runtime::Handle> = std::sync::OnceLock::new();
    let runtime = RUNTIME.get_or_init(|| {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let handle = runtime.handle().clone();
        thread::spawn(move || runtime.block_on(std::future::pending::<()>()));
        handle
    });
    let (mut call, mut is_watched) = (Box::pin(call), false);
    runtime.block_on(std::future::poll_fn(move |context| {
        if !std::mem::replace(&mut is_watched, true) {
            let waker = context.waker().clone();
            cancel.on_cancel(move || waker.wake());
        }
        match call.as_mut().poll(context) {
            Poll::Pending if cancel.is_cancelled() => Poll::Ready(Err("cancelled".into())),
            outcome => outcome,
        }
    }))
}
