// Written by skerry init, and not meant to be edited. It reads calls from skerry, hands them to the functions in main.rs,
// and prints their outcomes. docs/reference/clients.md in the package skerry describes these lines.
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::{Arc, Mutex};
use std::{fmt, iter, panic, process, str, thread};

pub type Error = Box<dyn std::error::Error + Send + Sync>;

/// The call has certainly had no effect.
#[derive(Debug)]
pub struct Refused;

impl fmt::Display for Refused {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("refused")
    }
}

impl std::error::Error for Refused {}

/// A lock that the client holds.
pub struct Lock {
    release: Release,
    fencing_token: Option<u64>,
}

type Release = Box<dyn FnMut() -> Result<(), Error> + Send>;

/// Says whether skerry has given up on a call.
#[derive(Clone, Default)]
pub struct Cancel(Arc<Mutex<(bool, Vec<Box<dyn FnOnce() + Send>>)>>);

impl Cancel {
    pub fn is_cancelled(&self) -> bool {
        self.0.lock().unwrap().0
    }

    /// Calls a function once the call is cancelled, or at once if it has been.
    pub fn on_cancel(&self, react: impl FnOnce() + Send + 'static) {
        self.0.lock().unwrap().1.push(Box::new(react));
        if self.is_cancelled() {
            self.cancel();
        }
    }

    fn cancel(&self) {
        let (_, reactions) = std::mem::replace(&mut *self.0.lock().unwrap(), (true, Vec::new()));
        reactions.into_iter().for_each(|react| react());
    }
}

/// A value of JSON. Strings, numbers and flags are text. The elements of an object are its names and values in turn.
#[derive(Clone, Default)]
pub struct Json {
    pub text: Option<String>,
    pub elements: Vec<Json>,
}

type Letters<'a> = iter::Peekable<str::Chars<'a>>;

impl Json {
    pub fn parse(source: &str) -> Result<Json, Error> {
        Json::read(&mut source.chars().peekable()).ok_or_else(|| format!("this is no JSON: {}", source).into())
    }

    /// A field of an object, which has neither text nor elements if it is null or missing.
    pub fn get(&self, name: &str) -> Json {
        let mut pairs = self.elements.chunks_exact(2);
        pairs.find(|pair| pair[0].text.as_deref() == Some(name)).map_or_else(Json::default, |pair| pair[1].clone())
    }

    pub fn number(&self) -> Result<i64, Error> {
        Ok(self.text.as_ref().ok_or("this is no number")?.parse()?)
    }

    pub fn numbers(&self) -> Result<Vec<i64>, Error> {
        self.elements.iter().map(Json::number).collect()
    }

    fn read(rest: &mut Letters) -> Option<Json> {
        fn peek(rest: &mut Letters) -> Option<char> {
            while rest.next_if(|next| ",: \t\r\n".contains(*next)).is_some() {}
            rest.peek().copied()
        }
        let mut value = Json::default();
        match peek(rest)? {
            '[' | '{' => {
                rest.next();
                while !"]}".contains(peek(rest)?) {
                    value.elements.push(Json::read(rest)?);
                }
                rest.next();
            }
            '"' => value.text = Some(Json::read_string(rest)?),
            _ => {
                let word: String = iter::from_fn(|| rest.next_if(|next| !",:]} \t\r\n".contains(*next))).collect();
                if word == "true" || word == "false" || word.parse::<f64>().is_ok() {
                    value.text = Some(word);
                } else if word != "null" {
                    return None;
                }
            }
        }
        Some(value)
    }

    fn read_string(rest: &mut Letters) -> Option<String> {
        let mut units = Vec::new();
        rest.next();
        loop {
            match rest.next()? {
                '"' => return Some(String::from_utf16_lossy(&units)),
                '\\' => units.push(match rest.next()? {
                    'u' => u16::from_str_radix(&rest.by_ref().take(4).collect::<String>(), 16).ok()?,
                    other => "btnfr".find(other).map_or(other as u16, |at| [8, 9, 10, 12, 13][at]),
                }),
                other => units.extend_from_slice(other.encode_utf16(&mut [0; 2])),
            }
        }
    }
}

fn quoted(text: &str) -> String {
    let escape = |next: char| match next {
        '"' | '\\' | '\0'..='\x1f' => format!("\\u{:04x}", next as u32),
        _ => next.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

fn quoted_list(texts: &[&str]) -> String {
    format!("[{}]", texts.iter().map(|text| quoted(text)).collect::<Vec<_>>().join(","))
}

pub struct Response {
    pub status: u16,
    pub body: String,
}

impl Response {
    pub fn json(&self) -> Result<Json, Error> {
        Json::parse(&self.body)
    }
}

/// Sends a text on a connection of its own, and reads the reply.
fn exchange<T>(address: &str, text: &str, cancel: &Cancel, read: fn(&mut dyn BufRead) -> Result<T, Error>) -> Result<T, Error> {
    let stream = Arc::new(TcpStream::connect(address)?);
    let while_open = Arc::downgrade(&stream);
    cancel.on_cancel(move || drop(while_open.upgrade().map(|stream| stream.shutdown(Shutdown::Both))));
    (&*stream).write_all(text.as_bytes())?;
    let mut input = BufReader::new(&*stream);
    read(&mut input)
}

fn read_line(input: &mut dyn BufRead) -> Result<String, Error> {
    Ok(input.lines().next().ok_or("the connection was closed without a reply")??)
}

fn http_request(address: &str, method: &str, path: &str, body: &str) -> String {
    let content_type = match body.chars().next() {
        None => "",
        Some('{') | Some('[') => "Content-Type: application/json\r\n",
        Some(_) => "Content-Type: text/plain\r\n",
    };
    let head = format!("{} {} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n", method, path, address);
    format!("{}{}Content-Length: {}\r\n\r\n{}", head, content_type, body.len(), body)
}

fn read_response(input: &mut dyn BufRead) -> Result<Response, Error> {
    let status = read_line(input)?.split(' ').nth(1).ok_or("this is no HTTP")?.parse()?;
    let (mut length, mut is_chunked) = (if status == 204 { Some(0) } else { None }, false);
    while let Some((name, value)) = read_line(input)?.to_lowercase().split_once(':') {
        if name == "content-length" {
            length = Some(value.trim().parse()?);
        }
        is_chunked |= name == "transfer-encoding" && value.contains("chunked");
    }
    let mut body = Vec::new();
    while is_chunked {
        let start = body.len();
        body.resize(start + usize::from_str_radix(&read_line(input)?, 16)?, 0);
        if body.len() == start {
            return Ok(Response { status, body: String::from_utf8(body)? });
        }
        input.read_exact(&mut body[start..])?;
        read_line(input)?;
    }
    if let Some(length) = length {
        body.resize(length, 0);
        input.read_exact(&mut body)?;
    } else {
        input.read_to_end(&mut body)?;
    }
    Ok(Response { status, body: String::from_utf8(body)? })
}

/// What a call leaves for later ones: a way to cancel it, and the lock that it has acquired or the transaction that it has begun.
#[derive(Default)]
struct Session {
    cancel: Cancel,
    release: Mutex<Option<Release>>,
    transaction: Mutex<String>,
    writes: Mutex<BTreeMap<String, String>>,
}

struct Call {
    fields: Json,
    session: Arc<Session>,
    /// That of the call to which this one belongs.
    origin: Option<Arc<Session>>,
}

impl Call {
    fn text(&self, field: &str) -> String {
        self.fields.get(field).text.unwrap_or_default()
    }

    fn steps(&self) -> Vec<(String, i64)> {
        let step = |pair: &Json| (pair.elements[0].text.clone().unwrap(), pair.elements[1].number().unwrap());
        self.fields.get("steps").elements.iter().map(step).collect()
    }

    fn transaction(&self) -> String {
        self.origin.as_ref().unwrap().transaction.lock().unwrap().clone()
    }

    fn writes(&self) -> BTreeMap<String, String> {
        self.origin.as_ref().unwrap().writes.lock().unwrap().clone()
    }

    fn lost(&self) -> impl Fn() + Send + Sync + 'static {
        let id = self.text("id");
        move || println!(r#"{{"skerry":"lost","id":{}}}"#, id)
    }

    fn grant(&self, lock: Option<Lock>) -> String {
        lock.map_or("false".to_string(), |lock| {
            *self.session.release.lock().unwrap() = Some(lock.release);
            lock.fencing_token.map_or("true".to_string(), |token| quoted(&token.to_string()))
        })
    }

    /// Returns JSON. A transaction keeps its writes until it commits.
    fn result(&self) -> Result<String, Error> {
        let key = self.text("key");
        match (self.text("call").as_str(), &self.origin) {
            ("release", Some(origin)) => origin.release.lock().unwrap().as_mut().unwrap()()?,
            ("begin", _) => {
                let random = std::collections::hash_map::RandomState::new().build_hasher().finish();
                *self.session.transaction.lock().unwrap() = (random >> 11).to_string();
            }
            ("put", Some(origin)) => drop(origin.writes.lock().unwrap().insert(key, self.text("value"))),
            ("get", Some(_)) if self.writes().contains_key(&key) => return Ok(quoted(&self.writes()[&key])),
            _ => {
                let entry = crate::ADDRESSES.iter().find(|entry| entry.0 == self.text("server"));
                return perform(self, entry.map_or("", |entry| entry.1), &self.session.cancel);
            }
        }
        Ok("null".to_string())
    }

    fn answer(&self) {
        let (outcome, field, json) = match self.result() {
            Ok(value) => ("ok", "value", value),
            Err(error) => (if error.is::<Refused>() { "refused" } else { "unknown" }, "error", quoted(&error.to_string())),
        };
        println!(r#"{{"skerry":"{}","id":{},"{}":{}}}"#, outcome, self.text("id"), field, json);
    }
}

fn say_ready() {
    let mut fields = offer();
    if let Some((name, _)) = fields.iter().find(|field| field.1 == "[]" || field.1 == "-1") {
        panic!("TODO: fill in the constants in main.rs, such as {}", name);
    }
    let servers: Vec<&str> = crate::ADDRESSES.iter().map(|entry| entry.0).collect();
    if !servers.is_empty() {
        fields.push(("servers", quoted_list(&servers)));
    }
    let fields: String = fields.iter().map(|(name, json)| format!(",{}:{}", quoted(name), json)).collect();
    println!(r#"{{"skerry":"ready"{}}}"#, fields);
}

pub fn serve() {
    // A panic would only end its thread, and the call without an answer would count against the servers.
    panic::set_hook(Box::new(|panic| {
        eprintln!("{}", panic);
        process::exit(101);
    }));
    say_ready();
    // By the id of each call.
    let mut sessions = BTreeMap::new();
    for line in io::stdin().lock().lines() {
        let mut call = Call { fields: Json::parse(&line.unwrap()).unwrap(), session: Arc::default(), origin: None };
        call.origin = sessions.get(&call.text("of")).cloned();
        sessions.insert(call.text("id"), call.session.clone());
        if call.text("call") != "cancel" {
            thread::spawn(move || call.answer());
        } else if let Some(origin) = call.origin {
            origin.cancel.cancel();
        }
    }
}
