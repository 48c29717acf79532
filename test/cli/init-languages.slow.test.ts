/** `skerry init` for clusters in Rust and Python that speak no HTTP, and the clients that it writes for them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { exitCodes } from '../../sim/cli/exit.ts';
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
    'Cargo.toml': '[package]\nname = "store"\nversion = "0.1.0"\nedition = "2024"\n',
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
};

for (const language of [rust, python])
  describe.skipIf(!has(language.tool))(
    `${language.name} (needs ${language.tool}, and Linux on x86-64)`,
    () => {
      const { folder, write, skerry } = workplace('built');
      const read = (file: string) => readFileSync(join(folder, file), 'utf8');

      test('init finds the nodes and writes a client', async () => {
        for (const [file, text] of Object.entries(language.files)) write(file, text);
        write(
          'README.md',
          `# A replicated store\n\n    ${language.start} 7001\n    ${language.start} 7002\n`,
        );
        const { code, out } = await skerry('init');
        expect([code, out]).toEqual([exitCodes.inconclusive, expect.stringContaining(language.client)]);
        expect(parse(read('skerry.yaml')).machines.node2).toEqual({ run: language.run, args: ['7002'] });
      });
    },
  );
