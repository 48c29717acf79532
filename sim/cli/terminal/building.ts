/** Shows the progress of builds. */
import { subscribe } from 'node:diagnostics_channel';
import { counted } from '../../check/plain.ts';
import { type BuildProgress, buildChannel } from '../../platform/build-progress.ts';
import type { Terminal } from './terminal.ts';

/** Where no line can be rewritten, a build is only mentioned once it has compiled this many packages, and so will take a while. */
const longBuild = 5;

export function showBuilds(terminal: Terminal): void {
  const said = new Set<string>();
  subscribe(buildChannel, (message) => {
    const { name, compiled, isOver, note } = message as BuildProgress;
    if (note !== undefined && !said.has(note)) {
      said.add(note);
      terminal.say(note);
    }
    const text = `building ${name}${compiled > 0 ? `   ${counted(compiled, 'package')}` : ''}`;
    if (terminal.isLive)
      terminal.rewrite(isOver ? '' : terminal.sayPalette.faint(text.slice(0, terminal.sayColumns - 1)));
    else if (compiled === longBuild) terminal.say(`building ${name}; later runs will reuse it`);
  });
}
