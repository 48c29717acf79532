// Hashes at a cost that would take days, and checks each package's hash with the other one.
import { createServer } from 'node:http';
import bcrypt from 'bcrypt';
import bcryptjs from 'bcryptjs';

const seeded = '$2b$05$1THPdPbMweEWmTuA0N.A1.QmDrmogJUBEvEwfcQuUK5GBiIaip4Am';

createServer(async ({ url }, response) => {
  const cost = url === '/login' ? 11 : 31;
  const hashes = [await bcryptjs.hash('secret', cost), await bcrypt.hash('secret', cost), seeded];
  for (const hash of hashes) {
    const accepts = async (word) => [await bcryptjs.compare(word, hash), bcrypt.compareSync(word, hash)];
    console.log(hash, ...(await accepts('secret')), ...(await accepts('wrong')));
  }
  response.end();
}).listen(80);
