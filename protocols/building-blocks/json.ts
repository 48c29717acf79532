/** JSON as bytes, for values that are kept on disk. */

export const encodeJson = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

/** The value as it was encoded; its type is up to the caller, who wrote it. */
export const decodeJson = <T>(bytes: Uint8Array): T => JSON.parse(new TextDecoder().decode(bytes)) as T;
