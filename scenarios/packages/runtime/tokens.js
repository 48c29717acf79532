// A service that issues signed tokens, compresses its responses, and exports the metrics of its process.
import compression from 'compression';
import express from 'express';
import {
  CompactEncrypt,
  compactDecrypt,
  createLocalJWKSet,
  exportJWK,
  generateKeyPair,
  jwtVerify,
  SignJWT,
} from 'jose';
import { collectDefaultMetrics, register } from 'prom-client';

collectDefaultMetrics();
const signing = await generateKeyPair('ES256');
const sealing = await generateKeyPair('ECDH-ES');
const keys = createLocalJWKSet({ keys: [await exportJWK(signing.publicKey)] });

express()
  .use(compression({ threshold: 0 }))
  .get('/token/:user', async (request, response) => {
    const token = new SignJWT({ sub: request.params.user })
      .setProtectedHeader({ alg: 'ES256' })
      .setExpirationTime('10s');
    const sealed = new CompactEncrypt(Buffer.from(await token.sign(signing.privateKey)));
    response.send(
      await sealed.setProtectedHeader({ alg: 'ECDH-ES', enc: 'A256GCM' }).encrypt(sealing.publicKey),
    );
  })
  .get('/user/:token', async (request, response) => {
    try {
      const { plaintext } = await compactDecrypt(request.params.token, sealing.privateKey);
      response.send((await jwtVerify(plaintext, keys)).payload.sub);
    } catch (error) {
      response.status(401).send(error.code);
    }
  })
  .get('/metrics', async (_, response) => response.type('text').send(await register.metrics()))
  .listen(8080);
