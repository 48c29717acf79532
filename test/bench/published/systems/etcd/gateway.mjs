// Calls the JSON gateway of a member.
export async function call(member, path, request, signal) {
  const options = { method: 'POST', body: JSON.stringify(request), signal };
  const response = await fetch(`http://${member}:2379/v3/${path}`, options);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

export const putAt = (member, key, value) => call(member, 'kv/put', { key: btoa(key), value: btoa(value) });

export async function getAt(member, key) {
  const { kvs } = await call(member, 'kv/range', { key: btoa(key) });
  return kvs ? atob(kvs[0].value) : null;
}
