import type { ViewKind } from '../../protocols/building-blocks/view-kind.ts';

/** A view of some kind with only the fields that a test needs. */
export const partialView = <View, Fields extends object>(kind: ViewKind<View>, fields: Fields): Fields =>
  kind.mark(fields as View & Fields);
