//! Registers on majorities (Attiya, Bar-Noy and Dolev, 1995). Clients use HTTP, and the nodes send each other one line for each connection.

mod journal;

use journal::{Entry, Journal};
use std::{env, io, sync::Arc, time::Duration};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, Mutex};
use tokio::time::timeout;

const PORT: u16 = 8080;
const PEER_TIMEOUT: Duration = Duration::from_millis(500);

struct Node {
    /// The names of all nodes, including this one.
    nodes: Vec<String>,
    journal: Mutex<Journal>,
}

impl Node {
    /// Offers an entry to all nodes, and returns the newest that a majority of them has afterwards.
    async fn round(&self, key: &str, entry: Entry) -> Option<Entry> {
        let (sender, mut answers) = mpsc::unbounded_channel();
        for node in self.nodes.clone() {
            let (sender, request) = (sender.clone(), format!("OFFER {key} {entry}\n\n"));
            tokio::spawn(timeout(PEER_TIMEOUT, async move { sender.send(ask(&node, &request).await?).ok() }));
        }
        drop(sender);
        let mut newest = entry;
        for _ in 0..=self.nodes.len() / 2 {
            newest = newest.max(answers.recv().await?);
        }
        Some(newest)
    }

    /// Writes a value, or reads if there is none. A read stores what it has found, so that no later read finds anything older.
    async fn operate(&self, key: &str, value: Option<u64>) -> Option<Entry> {
        let found = self.round(key, Entry::default()).await?;
        let entry = value.map_or(found, |value| Entry { version: found.version + 1, value });
        self.round(key, entry).await?;
        Some(entry)
    }

    async fn answer(&self, request: &str) -> Option<String> {
        let (verb, rest) = request.lines().next()?.split_once(' ')?;
        let (target, rest) = rest.split_once(' ')?;
        if verb == "OFFER" {
            let entry = Entry::parse(rest)?;
            return Some(format!("{}\n", self.journal.lock().await.offer(target, entry).await.ok()?));
        }
        let mut path = target.split('/').skip(1);
        let (status, body) = match self.operate(path.next()?, path.next().and_then(|value| value.parse().ok())).await {
            None => (503, String::new()),
            Some(Entry { version: 0, .. }) => (404, String::new()),
            Some(Entry { value, .. }) => (200, value.to_string()),
        };
        Some(format!("HTTP/1.1 {status} \r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len()))
    }
}

async fn ask(node: &str, request: &str) -> Option<Entry> {
    let mut socket = TcpStream::connect((node, PORT)).await.ok()?;
    let mut answer = String::new();
    socket.write_all(request.as_bytes()).await.ok()?;
    socket.read_to_string(&mut answer).await.ok()?;
    Entry::parse(answer.strip_suffix('\n')?)
}

async fn serve(node: Arc<Node>, socket: TcpStream) -> Option<()> {
    let (mut socket, mut request) = (BufReader::new(socket), String::new());
    // A request ends with an empty line.
    while socket.read_line(&mut request).await.ok().filter(|length| *length > 0)? > 2 {}
    let answer = node.answer(&request).await?;
    socket.write_all(answer.as_bytes()).await.ok()
}

fn main() -> io::Result<()> {
    let nodes = env::args().find_map(|arg| arg.strip_prefix("--nodes=").map(str::to_owned)).expect("--nodes=a,b,c is required");
    let syncs = env::args().any(|arg| arg == "--sync");
    tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?.block_on(async {
        let journal = Mutex::new(Journal::open("journal", syncs).await?);
        let node = Arc::new(Node { nodes: nodes.split(',').map(str::to_owned).collect(), journal });
        let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
        loop {
            tokio::spawn(serve(node.clone(), listener.accept().await?.0));
        }
    })
}
