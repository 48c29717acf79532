/** The bodies of requests. */
import { expect, test } from 'vitest';
import { encodeBody } from '../../sim/http/client/body.ts';

test('a form always gives the same bytes, which Node reads as the same form', async () => {
  const form = new FormData();
  const bytes = new Uint8Array([0, 255, 13, 10]);
  form.append('a "note"', 'one\r\n------formdata-boundary--\r\n');
  form.append('photo', new Blob([bytes], { type: 'image/png' }), 'é.png');
  const headers = new Headers();
  const body = await encodeBody(form, headers);
  expect(await encodeBody(form, new Headers())).toEqual(body);
  const read = await new Response(new Uint8Array(body!), { headers }).formData();
  const photo = read.get('photo') as File;
  expect(read.get('a "note"')).toBe(form.get('a "note"'));
  expect([photo.name, photo.type]).toEqual(['é.png', 'image/png']);
  expect(new Uint8Array(await photo.arrayBuffer())).toEqual(bytes);
});
