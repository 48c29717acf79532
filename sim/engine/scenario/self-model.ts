/** `model: self`: the system has no specification, and is its own model. The engine cannot judge that; a plug-in's search method does. */

export const selfModel = 'self';

/** Whether runs are judged by runs of the same system that gets the operations one at a time. */
export const isComparedSerially = ({ model }: { readonly model?: string | undefined }): boolean =>
  model === selfModel;
