/** What an owner would write into the blanks of each language, for the server in `fixtures/server.mjs`. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import type { ClientProgram } from '../../../sim/init/clients/client-program.ts';
import { clientFor } from '../../../sim/init/clients/clients.ts';
import type { Language } from '../../../sim/init/cluster/languages.ts';
import type { ClientType } from '../../../sim/init/cluster/scenario-text.ts';
import { canRunExecutables } from '../../programs/linux/executables.ts';
import { inProject } from '../projects.ts';

/** The first word of the task of each blank, and the second where that is needed to tell them apart. */
const tasks = {
  put: 'write the',
  get: 'read',
  acquire: 'acquire',
  transfer: 'move',
  balance: 'return the balance',
  commit: 'write all',
  book: 'book',
  booked: 'return the items',
};

export interface Owner {
  readonly name: string;
  readonly language: Language;
  /** A command that must be installed. */
  readonly tool: string;
  readonly project: Readonly<Record<string, string>>;
  readonly source?: string;
  readonly bodies: Readonly<Record<keyof typeof tasks, string>>;
  /** Adds the function `ask`, and lets the hook for closing print "closing". */
  complete(text: string): string;
}

const python = (name: string, def: string, awaiting: string): Owner => ({
  name,
  language: 'python',
  tool: 'python3',
  project: {},
  source: `${def} main():`,
  bodies: {
    put: `${awaiting}ask(address, f"put {key} {value}")`,
    get: `return ${awaiting}ask(address, f"get {key}")`,
    acquire: `token = ${awaiting}send_line(address, f"acquire {key}")
    if key == "lost": lost()
    return None if token == "taken" else Lock(lambda: send_line(address, f"release {key}"), token)`,
    transfer: `${awaiting}ask(address, f"transfer {source} {target} {amount}")`,
    balance: `return ${awaiting}ask(address, f"balance {account}")`,
    commit: `${awaiting}ask(address, f"commit {transaction} " + " ".join(f"{key}={value}" for key, value in writes.items()))`,
    book: `${awaiting}ask(address, "book " + " ".join(f"{service}={item}" for service, item in steps))`,
    booked: `return ${awaiting}ask(address, f"booked {service}")`,
  },
  complete: (text) =>
    text.replace(
      'close_client():\n    pass',
      `close_client():
    print("closing", end="", flush=True)
${def} ask(address, text):
    response = ${awaiting}send_http(address, "POST", "/", text)
    if response.status == 409: raise Refused()
    return response.json()["value"]`,
    ),
});

const rust = (name: string, dependencies: string, end: string): Owner => {
  const isAsync = dependencies !== '';
  const ask = (text: string) => `ask(address, &format!(${text})${end}?`;
  const release = 'send_line(&address, &format!("release {key}")';
  return {
    name,
    language: 'rust',
    tool: 'cargo',
    project: {
      'Cargo.toml': `[package]\nname = "store"\nversion = "0.1.0"\nedition = "2024"\n[dependencies]\n${dependencies}`,
      'src/lib.rs': '',
    },
    bodies: {
      put: `${ask('"put {key} {value}"')}; Ok(())`,
      get: `Ok(${ask('"get {key}"')}.text)`,
      acquire: `let token = send_line(address, &format!("acquire {key}")${end}?;
        if key == "lost" { lost() }
        let (address, key) = (address.to_string(), key.to_string());
        Ok(token.parse().ok().map(|token| Lock::new(Some(token), move || ${
          isAsync
            ? `{ let (address, key) = (address.clone(), key.clone()); async move { ${release}).await.map(drop) } }`
            : `${release}, &Cancel::default()).map(drop)`
        })))`,
      transfer: `${ask('"transfer {source} {target} {amount}"')}; Ok(())`,
      balance: `${ask('"balance {account}"')}.number()`,
      commit: `${ask('"commit {transaction}{}", writes.iter().map(|(key, value)| format!(" {key}={value}")).collect::<String>()')}; Ok(())`,
      book: `${ask('"book{}", steps.iter().map(|(service, item)| format!(" {service}={item}")).collect::<String>()')}; Ok(())`,
      booked: `${ask('"booked {service}"')}.numbers()`,
    },
    complete: (text) => `${text.replace(/close_client.*\{/, '$& println!("closing");')}
      ${isAsync ? 'async fn ask(address: &str, text: &str)' : 'fn ask(address: &str, text: &str, cancel: &Cancel)'} -> Result<Json, Error> {
        let response = send_http(address, "POST", "/", text${end}?;
        if response.status == 409 { return Err(Refused.into()); }
        Ok(response.json()?.get("value"))
      }`,
  };
};

export const owners = {
  javascript: {
    name: 'JavaScript',
    language: 'javascript',
    tool: 'node',
    project: {},
    bodies: {
      put: "await ask(address, ['put', key, value], signal);",
      get: "return ask(address, ['get', key], signal);",
      acquire: `const token = await sendLine(address, 'acquire ' + key, signal);
        return token === 'taken' ? null : { release: () => sendLine(address, 'release ' + key), fencingToken: token };`,
      transfer: "await ask(address, ['transfer', source, target, amount], signal);",
      balance: "return ask(address, ['balance', account], signal);",
      commit:
        "await ask(address, ['commit', transaction, ...Object.entries(writes).map((pair) => pair.join('='))], signal);",
      book: "await ask(address, ['book', ...steps.map((pair) => pair.join('='))], signal);",
      booked: "return ask(address, ['booked', service], signal);",
    },
    complete: (text) => `${text}
      async function ask(address, words, signal) {
        const { status, json } = await sendHttp(address, 'POST', '/', words.join(' '), signal);
        if (status === 409) throw new Refused();
        return json().value;
      }`,
  },
  go: {
    name: 'Go',
    language: 'go',
    tool: 'go',
    // The runtime chooses its own version of the language, whatever that of the module is.
    project: { 'go.mod': 'module store\n\ngo 1.16\n' },
    bodies: {
      put: 'return ask(ctx, address, nil, "put", key, value)',
      get: 'err = ask(ctx, address, &value, "get", key); return value, value != "", err',
      acquire: `reply, err := sendLine(ctx, address, "acquire "+key)
        if key == "lost" { lost() }
        if err != nil || reply == "taken" { return nil, err }
        lock := &Lock{Release: func() error { _, err := sendLine(context.Background(), address, "release "+key); return err }}
        return lock, json.Unmarshal([]byte(reply), &lock.FencingToken)`,
      transfer: 'return ask(ctx, address, nil, "transfer", source, target, fmt.Sprint(amount))',
      balance: 'var sum int64; err := ask(ctx, address, &sum, "balance", account); return sum, err',
      commit:
        'for key, value := range writes { transaction += " " + key + "=" + value }; return ask(ctx, address, nil, "commit", transaction)',
      book: 'text := "book"; for _, step := range steps { text += fmt.Sprint(" ", step.Service, "=", step.Item) }; return ask(ctx, address, nil, text)',
      booked: 'var taken []int64; err := ask(ctx, address, &taken, "booked", service); return taken, err',
    },
    complete: (
      text,
    ) => `${text.replace('"context"', '"context"; "encoding/json"; "fmt"; "strings"').replace(/closeClient.*\{/, '$& fmt.Print("closing")')}
      func ask(ctx context.Context, address string, value interface{}, words ...string) error {
        response, err := sendHTTP(ctx, address, "POST", "/", strings.Join(words, " "))
        if err != nil { return err }
        if response.Status == 409 { return errRefused }
        return json.Unmarshal([]byte(response.Body), &struct{ Value interface{} }{value})
      }`,
  },
  python: python('Python', 'def', ''),
  asyncio: python('Python with asyncio', 'async def', 'await '),
  rust: rust('Rust', '', ', cancel)'),
  tokio: rust('Rust with tokio', 'tokio = { version = "1", features = ["rt"] }', ').await'),
  java: {
    name: 'Java',
    language: 'java',
    tool: 'javac',
    project: {},
    bodies: {
      put: 'ask(address, "put " + key + " " + value);',
      get: 'return ask(address, "get " + key).field("value");',
      acquire: `String token = sendLine(address, "acquire " + key);
        if (key.equals("lost")) lost.run();
        return token.equals("taken") ? null : new Lock(() -> sendLine(address, "release " + key), Long.parseLong(token));`,
      transfer: 'ask(address, "transfer " + source + " " + target + " " + amount);',
      balance: 'return Long.parseLong(ask(address, "balance " + account).field("value"));',
      commit:
        'for (Object write : writes.entrySet()) transaction += " " + write; ask(address, "commit " + transaction);',
      book: 'String text = "book"; for (Step step : steps) text += " " + step.service + "=" + step.item; ask(address, text);',
      booked: 'return ask(address, "booked " + service).numbers("value");',
    },
    complete: (text) =>
      text.replace(
        /(closeClient.*\{)\}/,
        `$1 System.out.print("closing"); System.out.flush(); }
        static Response ask(String address, String text) throws Exception {
          Response response = sendHttp(address, "POST", "/", text);
          if (response.status == 409) throw new Refused();
          return response;
        }`,
      ),
  },
  cpp: {
    name: 'C++',
    language: 'cpp',
    tool: 'c++',
    project: {},
    bodies: {
      put: 'ask(address, "put " + key + " " + value, stop);',
      get: 'return ask(address, "get " + key, stop).text;',
      acquire: `std::string token = skerry::send_line(address, "acquire " + key, stop);
        if (key == "lost") lost();
        if (token == "taken") return {};
        return skerry::Lock{[=] { skerry::send_line(address, "release " + key); }, std::stoull(token)};`,
      transfer: 'ask(address, "transfer " + source + " " + target + " " + std::to_string(amount), stop);',
      balance: 'return std::stoll(*ask(address, "balance " + account, stop).text);',
      commit:
        'for (auto [key, value] : writes) transaction += " " + key + "=" + value;\nask(address, "commit " + transaction, stop);',
      book: 'std::string text = "book"; for (auto step : steps) text += " " + step.service + "=" + std::to_string(step.item); ask(address, text, stop);',
      booked: 'return ask(address, "booked " + service, stop).numbers();',
    },
    complete: (text) =>
      text.replace('close_client() {}', 'close_client() { std::puts("closing"); }').replace(
        '#include "runtime.hpp"',
        `$&
        skerry::Json ask(std::string address, std::string text, std::stop_token stop) {
          auto response = skerry::send_http(address, "POST", "/", text, stop);
          if (response.status == 409) throw skerry::Refused();
          return response.json()["value"];
        }`,
      ),
  },
} as const satisfies Readonly<Record<string, Owner>>;

/** Each client of a compiled language costs a build, so only `npm run test:long` tries them all. */
export const isLong = process.env.SKERRY_LONG === '1';

export const canRun = ({ language, tool }: Owner): boolean =>
  language === 'javascript' || (canRunExecutables && spawnSync(tool, ['--version']).error === undefined);

/** The client as `skerry init` writes it for a scenario named after its workload, with the files of its project. */
export const blankClient = (owner: Owner, type: ClientType, address: string): Promise<ClientProgram> =>
  inProject(owner.project, () => {
    rmSync('package.json');
    const { run, files } = clientFor(owner.language, {
      type,
      addresses: [{ server: 'node', address }],
      scenario: type,
      commands: [],
      speaksHttp: type !== 'mutex',
      source: owner.source ?? '',
    });
    return { run, files: { ...files, ...owner.project } };
  });

/** Changes the file with the blanks. */
export function edited({ run, files }: ClientProgram, change: (text: string) => string): ClientProgram {
  const [path, text] = Object.entries(files)[0]!;
  return { run, files: { ...files, [path]: change(text) } };
}

/** @param left the function whose blank stays */
export const filledIn = (owner: Owner, client: ClientProgram, left?: keyof typeof tasks): ClientProgram =>
  edited(client, (blank) => {
    const withBodies = Object.entries(tasks).reduce(
      (text, [name, task]) =>
        name === left
          ? text
          : text.replace(
              new RegExp(`\\w.*\\(["']TODO: ${task}.*`),
              () => owner.bodies[name as keyof typeof tasks],
            ),
      blank,
    );
    const withConstants = withBodies
      .replace(/(accounts\b.*)([\]}];?)$/im, '$1"a", "b"$2')
      .replace(/(services\b.*)([\]}];?)$/im, '$1"s1", "s2"$2')
      .replace(/= -1/, '= 100');
    return owner.complete(withConstants);
  });
