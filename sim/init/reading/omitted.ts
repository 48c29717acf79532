/** A service of the project that gets no machine. */
export interface OmittedService {
  readonly name: string;
  /** Completes the sentence "It is left out, because …". */
  readonly reason: string;
}
