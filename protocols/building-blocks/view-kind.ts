/** Lets a check find the views that it was written for. Field names cannot do that: `stored` means something else in each protocol. */

/** One type of the state that programs pass to `Host.expose`. */
export interface ViewKind<View> {
  /**
   * Marks a view as being of this kind, and returns it. The mark is a symbol, so spreading keeps it and JSON leaves it out. A view that
   * includes the fields of another one has both kinds.
   */
  readonly mark: <Marked extends View>(view: Marked) => Marked;
  /** Returns exposed state if it is of this kind. */
  readonly of: (exposed: unknown) => View | undefined;
}

/** @param name unique among all kinds */
export function viewKind<View extends object>(name: string): ViewKind<View> {
  // A protocol and its checks may come from different bundles, each with a copy of this module.
  const key = Symbol.for(`skerry.view.${name}`);
  type Marks = { [key]?: true };
  return {
    mark(view) {
      (view as Marks)[key] = true;
      return view;
    },
    of: (exposed) => ((exposed as Marks | null | undefined)?.[key] ? (exposed as View) : undefined),
  };
}
