// Adds or removes a member of etcd, unless that has been done: node member.mjs add|remove MACHINE LEADER
const [task, machine, leader] = process.argv.slice(2);
const url = `http://${machine}:2380`;
async function ask(path, body) {
  const response = await fetch(`http://${leader}:2379/v3/cluster/member/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(5000),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
const member = (await ask('list', { linearizable: true })).members.find(({ peerURLs }) =>
  peerURLs.includes(url),
);
if (task === 'add' && !member) await ask('add', { peerURLs: [url] });
if (task === 'remove' && member) await ask('remove', { ID: member.ID });
