import { flag } from '../../../../protocols/options.ts';

/** The option of the workloads for locks that declares the excuse `crashed holder`. */
export const expires = flag(
  true,
  'A lock whose holder has crashed is freed in the end. With false, such a lock may stay taken without failing `progress`.',
);
