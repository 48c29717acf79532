import { useLayoutEffect } from 'preact/hooks';

/** Keys that work everywhere, except where they already mean something. */
export function useKeys(handlers: Readonly<Record<string, () => void>>): void {
  // Not after painting: until then, a key would still act on the state before the last one.
  useLayoutEffect(() => {
    const listen = (event: KeyboardEvent) => {
      const selector = `select, input:not([type=range])${event.key === ' ' ? ', button, summary' : ''}`;
      if (event.altKey || event.ctrlKey || event.metaKey || (event.target as Element).closest(selector))
        return;
      if (!Object.hasOwn(handlers, event.key)) return;
      event.preventDefault();
      handlers[event.key]!();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  });
}
