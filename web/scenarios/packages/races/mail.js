export async function sendWelcome(email, headers) {
  const { ok, status } = await fetch('http://mail/welcome', {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify({ email }),
  });
  if (!ok) throw new Error(`The mail service responded with ${status}`);
}
