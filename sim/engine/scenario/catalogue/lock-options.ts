import { flag } from '../../../../protocols/options.ts';

export const releases = flag(
  true,
  'A release frees the lock for other clients. With false, it may stay taken until its lease ends without failing `progress`.',
);

/** The option of the workloads for locks that declares the excuse `crashed holder`. */
export const expires = flag(
  true,
  'A lock whose holder has crashed is freed in the end. With false, such a lock may stay taken without failing `progress`.',
);
