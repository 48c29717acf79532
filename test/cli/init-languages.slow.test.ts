/** `skerry init` for clusters in Rust and Python that speak no HTTP, and the clients that it writes for them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { exitCodes } from '../../sim/cli/exit.ts';
import { pythonClient } from '../../sim/init/clients/python.ts';
import { rustClient } from '../../sim/init/clients/rust.ts';
import { inProject } from '../init/projects.ts';
import { workplace } from './skerry.ts';

const runsExecutables = process.platform === 'linux' && process.arch === 'x64';
const has = (command: string) => runsExecutables && spawnSync(command, ['--version']).status === 0;

/** Both stores keep their data on the node with this port, and the other node refuses every call. */
const leaderPort = 7001;

const rust = {
  name: 'Rust',
  tool: 'cargo',
  start: './target/release/store',
  run: 'cargo run --bin store',
  files: {
    'Cargo.toml': '[package]\nname = "store"\nversion = "0.1.0"\nedition = "2021"\n',
    'src/main.rs': `use std::io::{BufRead, BufReader, Write};
fn main() {
    let port = std::env::args().nth(1).unwrap();
    let mut values = std::collections::BTreeMap::new();
    for mut stream in std::net::TcpListener::bind(format!("0.0.0.0:{port}")).unwrap().incoming().flatten() {
        let mut line = String::new();
        let _ = BufReader::new(&stream).read_line(&mut line);
        let reply = match line.split_whitespace().collect::<Vec<_>>()[..] {
            _ if port != "${leaderPort}" => "refused".to_string(),
            ["put", key, value] => values.insert(key.to_string(), value.to_string()).unwrap_or_default(),
            ["get", key] => values.get(key).cloned().unwrap_or_default(),
            _ => continue,
        };
        let _ = stream.write_all(format!("{reply}\\n").as_bytes());
    }
}`,
  },
  client: 'examples/skerry_client/main.rs',
  filledIn: (stub: string) =>
    `${stub
      .replace(/panic!\("TODO: write.*/, 'ask(address, format!("put {key} {value}\\n")).map(drop)')
      .replace(/panic!\("TODO: read.*/, 'ask(address, format!("get {key}\\n"))')}
fn ask(address: &str, line: String) -> Result<Option<String>, Error> {
    let mut stream = std::net::TcpStream::connect(address)?;
    std::io::Write::write_all(&mut stream, line.as_bytes())?;
    match std::io::read_to_string(stream)?.strip_suffix('\\n').ok_or("no reply")? {
        "refused" => Err(Refused.into()),
        value => Ok(Some(value.to_string()).filter(|value| !value.is_empty())),
    }
}`,
  writer: rustClient,
  grantingLock: (stub: string) =>
    stub.replace(
      /panic!\("TODO: acquire.*/,
      'if key == "a" { Ok(Some(Lock { fencing_token: Some(7) })) } else { Err(key.into()) }',
    ),
};

const python = {
  name: 'Python',
  tool: 'python3',
  start: 'python3 store.py',
  run: 'python3 store.py',
  files: {
    'store.py': `import socket, sys
port, values = int(sys.argv[1]), {}
server = socket.create_server(("", port))
while True:
    with server.accept()[0] as stream:
        words = stream.recv(999).decode().split()
        if words[:1] == ["put"]:
            values[words[1]] = words[2]
        if words[:1] in (["put"], ["get"]):
            stream.sendall((values.get(words[1], "") if port == ${leaderPort} else "refused").encode() + b"\\n")
`,
  },
  client: 'skerry_client.py',
  filledIn: (stub: string) =>
    stub.replace(/raise NotImplementedError\("TODO: write.*/, 'ask(address, f"put {key} {value}")').replace(
      /raise NotImplementedError\("TODO: return.*/,
      `return ask(address, f"get {key}")
def ask(address, line):
    import socket
    with socket.create_connection(address) as stream:
        stream.sendall(line.encode())
        reply = stream.recv(999).decode().strip()
    if reply == "refused":
        raise Refused()
    return reply or None`,
    ),
  writer: pythonClient,
  grantingLock: (stub: string) =>
    stub.replace(
      /raise NotImplementedError.*/,
      'if key != "a": raise OSError(key)\n    return (lambda: None), 7',
    ),
};

for (const language of [rust, python])
  describe.skipIf(!has(language.tool))(
    `${language.name} (needs ${language.tool}, and Linux on x86-64)`,
    () => {
      const { folder, write, skerry } = workplace('built');
      const read = (file: string) => readFileSync(join(folder, file), 'utf8');

      test('init finds the nodes and writes a client, which is inconclusive with its blanks, and passes once they are filled in', async () => {
        for (const [file, text] of Object.entries(language.files)) write(file, text);
        write(
          'README.md',
          `# A replicated store\n\n    ${language.start} 7001\n    ${language.start} 7002\n`,
        );
        const { code, out } = await skerry('init');
        expect([code, out]).toEqual([exitCodes.inconclusive, expect.stringContaining(language.client)]);
        expect(parse(read('skerry.yaml')).machines.node2).toEqual({ run: language.run, args: ['7002'] });

        const settings = [
          'nemesis={ faults: [pause] }',
          'duration=1s',
          'recovery=1s',
          'workload.clients=2',
          'workload.keys=3',
        ];
        const brief = [
          'run',
          '--seed',
          '1',
          '--no-shrink',
          ...settings.flatMap((setting) => ['--set', setting]),
        ];
        const unfilled = await skerry(...brief);
        expect([unfilled.code, unfilled.out]).toEqual([
          exitCodes.inconclusive,
          expect.stringContaining('TODO'),
        ]);

        write(language.client, language.filledIn(read(language.client)));
        const filled = await skerry(...brief);
        expect(filled.code, filled.out).toBe(exitCodes.ok);
      });

      test('the client for a lock passes on a fencing token, and copes with escapes', () =>
        inProject(language.files, async () => {
          const { run, files } = language.writer({
            type: 'mutex',
            addresses: [],
            scenario: 'lock',
            commands: [],
          })!;
          for (const [file, text] of Object.entries(files))
            write(`lock/${file}`, language.grantingLock(text));
          for (const [file, text] of Object.entries(language.files)) write(`lock/${file}`, text);
          const keys = ['a', 'é\u0001"\\, }'];
          write(
            'lock/calls',
            keys.map((key, id) => `${JSON.stringify({ id, call: 'acquire', server: '', key })}\n`).join(''),
          );
          // The input stays open until both calls have been answered.
          const script = `mkfifo done; (cat calls done) | ${run} | (head -n 3; : > done)`;
          const { stdout, stderr } = spawnSync('sh', ['-c', script], {
            cwd: join(folder, 'lock'),
            encoding: 'utf8',
            timeout: 60_000,
          });
          expect(stderr).not.toContain('warning');
          expect(
            stdout
              .trim()
              .split('\n')
              .sort()
              .map((line) => JSON.parse(line)),
          ).toEqual([
            { skerry: 'ok', id: 0, value: '7' },
            { skerry: 'ready', calls: ['acquire', 'release'], reportsLoss: false },
            { skerry: 'unknown', id: 1, error: language === rust ? keys[1] : expect.stringContaining('é') },
          ]);
        }));
    },
  );
