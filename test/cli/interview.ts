/** Answers the questions of `skerry init` in a real pseudo-terminal. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect } from 'vitest';
import { textIn } from '../../sim/programs/commands/files.ts';
import { main } from './skerry.ts';

export const [enter, up, down, clear] = ['\r', '\x1b[A', '\x1b[B', '\x15'];

export type Answers = readonly (readonly [shown: string, keys: string])[];

/** Runs `skerry init`, and types each answer once the text before it has appeared. */
export async function interviewIn(folder: string, answers: Answers) {
  const command = `stty cols 200 rows 50; ${process.execPath} ${main} init`;
  const child = spawn('script', ['-qec', command, '/dev/null'], {
    cwd: folder,
    env: { ...process.env, TERM: 'xterm' },
  });
  let [out, seen, next] = ['', 0, 0];
  child.stdout.on('data', (bytes) => {
    out += stripVTControlCharacters(String(bytes));
    const [shown, keys] = answers[next] ?? [];
    // An open prompt begins with a filled diamond, and ends with a corner.
    const [open] = /◆[^◇◆]*└/.exec(out.slice(seen)) ?? [];
    if (open === undefined) return;
    if (!open.includes(shown!)) return void child.kill();
    [seen, next] = [out.length, next + 1];
    child.stdin.write(keys!);
  });
  const [code] = await once(child, 'close');
  expect(next, out).toBe(answers.length);
  return { code, out, scenario: textIn(join(folder, 'skerry.yaml')) };
}

/** A write to /kv/ reaches the other node, and one to /local/ does not, although both are answered with 200. */
export const twoRoutes = `import { createServer } from 'node:http';
  import { text } from 'node:stream/consumers';
  const [port, values] = [Number(process.argv[2]), {}];
  setInterval(() => fetch(\`http://localhost:\${8003 - port}/beat\`).catch(() => {}), 1000);
  createServer(async (request, response) => {
    const [, route, key] = request.url.split('/');
    if (route === 'beat') return response.end();
    if (route !== 'kv' && route !== 'local') return response.writeHead(404).end();
    if (request.method === 'GET') return response.writeHead(key in values ? 200 : 404).end(values[key]);
    const body = (values[key] = await text(request));
    if (route === 'kv') await fetch(\`http://localhost:\${8003 - port}/local/\${key}\`, { method: 'PUT', body });
    response.end();
  }).listen(port);`;

export const hasScript = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;
