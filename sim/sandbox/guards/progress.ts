/**
 * Tells the watchdog that a long event is getting somewhere, as an import or a report does. Nothing else runs during an event, so code
 * that only asks the same questions again, and changes nothing, waits for what cannot come.
 */
import { hashText } from '../../engine/kernel/choices.ts';
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';

/** A loop with more different questions than this counts as progress. */
const questionsMax = 10_000;

export class EventProgress {
  #place = '';
  /** As hashes, since a parameter may be large. */
  readonly #questions = new Set<number>();

  /**
   * Notes a synchronous use of a database or a file.
   * @param question what was asked for, or undefined if it has changed something
   */
  note(heartbeat: Heartbeat, request: string, question: string | undefined): void {
    const place = `${heartbeat.quantum} ${heartbeat.event}`;
    if (place !== this.#place || this.#questions.size > questionsMax) this.#questions.clear();
    heartbeat.request = request;
    this.#place = place;
    if (question !== undefined) {
      const hash = hashText(question);
      if (this.#questions.has(hash)) {
        heartbeat.repeats += 1;
        return;
      }
      this.#questions.add(hash);
    }
    heartbeat.progress += 1;
  }
}
