/** What was done by hand, and how to take it elsewhere. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { protocolsOf } from '../../../sim/scenario/machines/spec.ts';
import { offer } from '../save.ts';
import { CommandLine, seconds, useCopy } from '../text.tsx';
import { actionText, type Editing } from './actions.ts';
import type { Branch } from './branch.ts';
import type { Player } from './player.ts';

interface ByHandProps {
  readonly branch: Branch;
  readonly editing: Editing;
  readonly player: Player;
  readonly children: ComponentChildren;
}

export function ByHand({ branch: { run, setup, isBusy }, editing, player, children }: ByHandProps) {
  const { actions, onChange } = editing;
  const [isCopied, copy] = useCopy();
  const [saved, setSaved] = useState<unknown>();
  const file = `${setup.name.replace(/\W+/g, '-').replace(/^-/, '')}-by-hand.yaml`;
  const backTo = (kept: number) => {
    const atUs = actions[kept]!.atUs - 1;
    player.seek(atUs);
    onChange(actions.slice(0, kept), atUs);
  };
  const save = () => {
    offer(file, run?.file ?? '');
    setSaved(run);
  };
  return (
    <section class="card by-hand" aria-label="By hand">
      {children}
      {actions.length > 0 && (
        <>
          <ol>
            {actions.map((action, index) => (
              <li key={index} class={action.atUs > player.nowUs ? 'later' : ''}>
                <button type="button" onClick={() => player.seek(action.atUs)}>
                  <time>{seconds(action.atUs)}</time>
                  <span>{actionText(action)}</span>
                </button>
              </li>
            ))}
          </ol>
          {actions.at(-1)!.atUs > player.nowUs && (
            <p class="faint">What you do now replaces what you did later.</p>
          )}
          <div class="offers">
            <button type="button" onClick={() => backTo(actions.length - 1)}>
              Undo
            </button>
            <button type="button" onClick={() => backTo(0)}>
              Undo all
            </button>
            <button type="button" onClick={() => copy(location.href)}>
              {isCopied ? 'Copied' : 'Copy link'}
            </button>
            <button type="button" disabled={isBusy} onClick={save}>
              Save as scenario
            </button>
          </div>
        </>
      )}
      {run !== undefined && saved === run && (
        <>
          <CommandLine text={`skerry replay ${file} --no-shrink`} />
          <p class="faint">
            With <code>--reporter json</code>, it shows the fingerprint <code>{run.run?.fingerprint}</code>.
            {protocolsOf(setup.scenario.machines).some((name) => name.startsWith('.')) &&
              ' Put the file next to the original scenario.'}
          </p>
        </>
      )}
    </section>
  );
}
