/** The client that `skerry init` writes for a Cargo project. As an example of a package, it can use that package, and needs no further crates. */
import { joinPath } from '../../platform/paths.ts';
import type { ServerAddress } from '../cluster/addresses.ts';
import { CargoPrograms, cargoRun, optionsFor } from '../cluster/cargo-programs.ts';
import { blankMark, type ClientType } from '../cluster/scenario-text.ts';
import { commandsOf, unquoted } from '../cluster/shell-script.ts';
import {
  type ClientWriter,
  clientHeading,
  linesComment,
  lossComment,
  serversComment,
} from './client-program.ts';

const calls: Readonly<Record<ClientType, string>> = {
  kv: `fn put(address: &str, key: &str, value: &str) -> Result<(), Error> {
    panic!("${blankMark}: write the value")
}

fn get(address: &str, key: &str) -> Result<Option<String>, Error> {
    panic!("${blankMark}: read the value")
}`,
  mutex: `// ${lossComment}
const REPORTS_LOSS: bool = false;

// Add whatever release needs.
struct Lock {
    fencing_token: Option<u64>,
}

// Returns None if the lock is taken. If the lock must be extended, start a thread for that, which release stops, and
// which calls lost once the lock can no longer be trusted.
fn acquire(address: &str, key: &str, lost: impl Fn() + Send + 'static) -> Result<Option<Lock>, Error> {
    panic!("${blankMark}: acquire the lock")
}

fn release(address: &str, key: &str, lock: Lock) -> Result<(), Error> {
    panic!("${blankMark}: release the lock")
}`,
};

const dispatch: Readonly<Record<ClientType, string>> = {
  kv: `fn offer() -> String {
    r#""calls": ["put", "get"]"#.to_string()
}

// Returns the result in JSON.
fn perform(call: &Call, address: &str) -> Result<String, Error> {
    if call["call"] == "put" {
        return crate::put(address, &call["key"], &call["value"]).map(|()| "null".to_string());
    }
    Ok(crate::get(address, &call["key"])?.map_or("null".to_string(), |value| quoted(&value)))
}`,
  mutex: `// The locks that are held, each with the id of the call that has acquired it.
static LOCKS: std::sync::Mutex<Vec<(String, crate::Lock)>> = std::sync::Mutex::new(Vec::new());

fn offer() -> String {
    format!(r#""calls": ["acquire", "release"], "reportsLoss": {}"#, crate::REPORTS_LOSS)
}

// Returns the result in JSON.
fn perform(call: &Call, address: &str) -> Result<String, Error> {
    let locks = || LOCKS.lock().map_err(|error| error.to_string());
    if call["call"] == "release" {
        let mut held = locks()?;
        let at = held.iter().position(|(id, _)| *id == call["of"]).ok_or("it was released before")?;
        let (_, lock) = held.remove(at);
        drop(held);
        return crate::release(address, &call["key"], lock).map(|()| "null".to_string());
    }
    let id = call["id"].clone();
    let lost = move || println!(r#"{{"skerry": "lost", "id": {}}}"#, id);
    let Some(lock) = crate::acquire(address, &call["key"], lost)? else {
        return Ok("false".to_string());
    };
    let grant = lock.fencing_token.map_or("true".to_string(), |token| quoted(&token.to_string()));
    locks()?.push((call["id"].clone(), lock));
    Ok(grant)
}`,
};

const callsText = (type: ClientType, addresses: readonly ServerAddress[]): string =>
  `${clientHeading('//', 'return Err(Refused.into())')}
#![allow(unused)]

mod lines;

use lines::{Error, Refused};

// ${serversComment}
const ADDRESSES: &[(&str, &str)] = &[
${addresses.map(({ server, address, note }) => `    ("${server}", "${address}"),${note ? ` // ${note}` : ''}\n`).join('')}];

${calls[type]}

fn main() {
    lines::serve();
}`;

const linesText = (type: ClientType): string =>
  String.raw`// ${linesComment}
use std::collections::BTreeMap;
use std::io::BufRead;
use std::{fmt, io, panic, process, thread};

pub type Error = Box<dyn std::error::Error + Send + Sync>;

#[derive(Debug)]
pub struct Refused;

impl fmt::Display for Refused {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("refused")
    }
}

impl std::error::Error for Refused {}

type Call = BTreeMap<String, String>;

${dispatch[type]}

// A call is an object of strings and numbers, so its names and values simply alternate.
fn parse(line: &str) -> Call {
    let (mut rest, mut tokens) = (line.chars(), Vec::new());
    while let Some(first) = rest.find(|next| !"{}:, ".contains(*next)) {
        tokens.push(match first {
            '"' => string_in(&mut rest),
            _ => Some(first).into_iter().chain(rest.by_ref().take_while(|next| !",}".contains(*next))).collect(),
        });
    }
    tokens.chunks_exact(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect()
}

// Reads up to the closing quote.
fn string_in(rest: &mut std::str::Chars) -> String {
    let mut units = Vec::new();
    while let Some(next) = rest.next().filter(|next| *next != '"') {
        if next != '\\' {
            units.extend_from_slice(next.encode_utf16(&mut [0; 2]));
            continue;
        }
        units.push(match rest.next().unwrap_or('\\') {
            'u' => u16::from_str_radix(&rest.by_ref().take(4).collect::<String>(), 16).unwrap_or(0xfffd),
            'b' => 8,
            't' => 9,
            'n' => 10,
            'f' => 12,
            'r' => 13,
            other => other as u16,
        });
    }
    String::from_utf16_lossy(&units)
}

fn quoted(text: &str) -> String {
    let escape = |next: char| match next {
        '"' | '\\' | '\0'..='\x1f' => format!("\\u{:04x}", next as u32),
        _ => next.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

fn answer(call: Call) {
    let server = crate::ADDRESSES.iter().find(|(server, _)| *server == call["server"]);
    let (outcome, field, json) = match perform(&call, server.map_or("", |(_, address)| address)) {
        Ok(value) => ("ok", "value", value),
        Err(error) if error.is::<Refused>() => ("refused", "error", quoted(&error.to_string())),
        Err(error) => ("unknown", "error", quoted(&error.to_string())),
    };
    println!(r#"{{"skerry": "{}", "id": {}, "{}": {}}}"#, outcome, call["id"], field, json);
}

pub fn serve() {
    // A panic would only end its thread, and the call without an answer would count against the servers.
    panic::set_hook(Box::new(|panic| {
        eprintln!("{}", panic);
        process::exit(101);
    }));
    let names: Vec<String> = crate::ADDRESSES.iter().map(|(server, _)| quoted(server)).collect();
    let servers = if names.is_empty() { String::new() } else { format!(r#", "servers": [{}]"#, names.join(", ")) };
    println!(r#"{{"skerry": "ready", {}{}}}"#, offer(), servers);
    for line in io::stdin().lock().lines().map_while(Result::ok) {
        thread::spawn(move || answer(parse(&line)));
    }
}`;

export const rustClient: ClientWriter = ({ type, addresses, scenario, commands }) => {
  const cargo = new CargoPrograms();
  const ofNodes = commands
    .flatMap((command) => commandsOf(command, '.'))
    .flatMap(({ words, folder }) => cargo.ownerOf(cargo.programOf(words.map(unquoted), folder)?.entry) ?? []);
  const owner = [...ofNodes, ...cargo.packages].find(
    ({ manifest }) => !/^autoexamples *= *false/m.test(manifest),
  );
  if (owner === undefined) return undefined;
  const name = `${scenario.replace(/\W/g, '_')}_client`;
  const folder = joinPath(owner.folder, 'examples', name);
  return {
    run: cargoRun([...optionsFor(owner, '.'), '--example', name]),
    files: { [`${folder}/main.rs`]: callsText(type, addresses), [`${folder}/lines.rs`]: linesText(type) },
  };
};
