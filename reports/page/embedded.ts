/** Reads a part of the page: compressed, in base64, so that nothing in it can be mistaken for markup. */
export async function embedded(id: string): Promise<Response> {
  const bytes = Uint8Array.fromBase64(document.getElementById(id)?.textContent ?? '');
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')));
}
