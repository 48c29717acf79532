/** What failure files and workers need to know about the database servers of a scenario. */

/** What runs a database. */
export interface ServerFacts {
  readonly engine: 'installed' | 'embedded';
  /** `Postgres 15.14`, `PGlite 0.6.4`. */
  readonly version: string;
  /** SHA-256 of the settings and the `init` of the database. */
  readonly hash: string;
  /**
   * What the server has answered, as `packReplies` packs it. In a `Loaded`, replies are present only if they take the
   * place of the server.
   */
  readonly replies?: string | undefined;
}

/** The servers, by the name of their database. */
export type Servers = Readonly<Record<string, ServerFacts>>;
