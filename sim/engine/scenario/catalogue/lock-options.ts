import { flag } from '../../../../protocols/options.ts';

export const releases = flag(
  true,
  'A release frees the lock for other clients. With false, it may stay taken until its lease ends without failing `progress`.',
);

/** An option of the lock workloads. Setting it to false enables the exemption `crashed holder` in `verdict/exemptions.ts`. */
export const expires = flag(
  true,
  'A lock whose holder has crashed is freed in the end. With false, such a lock may stay taken without failing `progress`.',
);
