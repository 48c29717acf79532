/** The commands, options, reporters and scenario keys that skerry no longer has, and what replaces each. */
const replacements: ReadonlyMap<string, string> = new Map([
  ['skerry analyze bisect', 'git bisect run, as in docs/guides/replaying.md'],
  [
    'skerry analyze compare --ablate',
    'skerry replay, which says which faults a failure needs, or --set without=[KIND]',
  ],
  ['skerry check --html', '--reporter html:PATH'],
  ['skerry replay --html', '--reporter html:PATH'],
  ['skerry cluster drive --check', 'skerry check, whose arguments drive prints when it ends'],
  ['skerry cluster drive --model', 'skerry check --model'],
  ['skerry maelstrom test --nodes', '--node-count'],
  ['skerry maelstrom test --test-count', '--seeds'],
  ['--reporter text', '--reporter default'],
  ['--reporter mermaid', '--reporter markdown, which includes the diagram'],
  ['--reporter shiviz', '--reporter html, whose page has the same diagram'],
  ['restart.rounds', '"cycles"'],
  ['workload.openapi', 'skerry init, which reads the document and tries each request'],
]);

/** A hint for someone who has written something that was removed. Undefined for anything else. */
export function removalHint(written: string): string | undefined {
  const replacement = replacements.get(written);
  return replacement && `it was removed; use ${replacement}`;
}
