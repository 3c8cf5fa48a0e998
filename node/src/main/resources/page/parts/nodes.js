const PATIENCE = 3000;

/** Where other nodes have this page: the one that it is from has written it down. */
const others = (document.querySelector('meta[name=nodes]')?.getAttribute('content') ?? '').split(' ').filter((each) => each && each !== location.origin);

/** Whether this origin is that of another node of the cluster. */
export const isAnotherNode = (/** @type {string} */ origin) => others.some((each) => new URL(each).origin === origin);

/** Whether a node answers at this path, which is open to anybody. */
export const answers = (/** @type {string} */ url, /** @type {string} */ path) =>
  fetch(url + path, {credentials: 'omit', signal: AbortSignal.timeout(PATIENCE)}).then((response) => response.ok, () => false);

/** The first of the others that answers; '': none does. */
export const anotherNode = (/** @type {string} */ path) =>
  Promise.any(others.map(async (url) => ((await answers(url, path)) ? url : Promise.reject()))).catch(() => '');
