/** The controls with which a reader steps through a lesson or a story. */
import type { ComponentChildren } from 'preact';
import { useKeys } from '../cluster/keys.ts';

interface Position {
  readonly part: number;
  readonly onPart: (part: number) => void;
}

interface ProgressProps extends Position {
  readonly title: string;
  /** The name of the part before the steps, and those of the parts after them. */
  readonly around: readonly [string, ...string[]];
  readonly steps: number;
}

export function Progress({ title, around: [first, ...last], steps, part, onPart }: ProgressProps) {
  const names = [first, ...Array.from({ length: steps }, (_, index) => `Step ${index + 1}`), ...last];
  return (
    <header>
      <h1>{title}</h1>
      <span class="part">{part > 0 && part <= steps ? `${names[part]} of ${steps}` : names[part]}</span>
      <div class="progress">
        {names.map((name, position) => (
          <button
            key={name}
            type="button"
            class={position <= part ? 'reached' : ''}
            title={name}
            aria-label={name}
            aria-current={position === part ? 'step' : undefined}
            onClick={() => onPart(position)}
          />
        ))}
      </div>
    </header>
  );
}

interface TurnsProps extends Position {
  /** The label of the button that leads on. Undefined in the last part. */
  readonly next: string | undefined;
  /** Undefined if the part plays nothing. */
  readonly onAgain: (() => void) | undefined;
  readonly children: ComponentChildren;
}

export function Turns({ part, onPart, next, onAgain, children }: TurnsProps) {
  // Page Up and Page Down are the keys that the remote controls of lecturers send.
  useKeys({ PageUp: () => onPart(Math.max(0, part - 1)), ...(next && { PageDown: () => onPart(part + 1) }) });
  return (
    <div class="offers turns">
      {part > 0 && (
        <button type="button" onClick={() => onPart(part - 1)}>
          Back
        </button>
      )}
      {onAgain && (
        <button type="button" onClick={onAgain}>
          Again
        </button>
      )}
      {next && (
        <button key="next" type="button" class="primary" onClick={() => onPart(part + 1)}>
          {next}
        </button>
      )}
      {children}
    </div>
  );
}
