/** Whether a URL or the name of a route suggests a logout: `/auth/sign-out`, `logoutAll`. "Sign off" usually means approval. */
export const namesLogout = (text: string): boolean =>
  /(?<![a-z])(log[-_ ]?(out|off)|sign[-_ ]?out)(all)?(?![a-z])/i.test(
    text.replace(/([a-z])([A-Z])/g, '$1 $2'),
  );
