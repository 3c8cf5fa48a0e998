import {anotherNode, answers} from '../parts/nodes.js';
import {change, state} from '../parts/state.js';
import {t} from './texts/session.js';

const KEPT = 'staffetta-admin-token';

const PATIENCE = 10_000;

/** What any node says to anybody. */
const ALIVE = '/alive';

/** Whether this is the console on the public listener, where accounts log in. */
export const isHttps = location.protocol === 'https:' && location.pathname.startsWith('/admin');

/** What the admin API refused, in its own words. */
export class Refused extends Error {}

/** The request itself was wrong or not allowed; the node is fine. */
export class Rejected extends Refused {}

export class NotFound extends Rejected {}

/** The token lives as long as the tab. */
export const keptToken = () => sessionStorage.getItem(KEPT) ?? '';

export function keepToken(/** @type {string} */ token) {
  sessionStorage.setItem(KEPT, token);
  change({token});
}

export function forgetToken() {
  sessionStorage.removeItem(KEPT);
  if (state.caller) {
    // Nothing that was loaded may be shown to whoever logs in next.
    location.reload();
  }
  change({token: ''});
}

/** Looks which node answers, the page's own before any other: state.node is where another one is that is asked in its place. */
export async function seek() {
  const isHome = await answers(location.origin, ALIVE);
  const node = isHome ? '' : await anotherNode(ALIVE);
  if (node !== state.node) {
    change({node});
  }
  return isHome || node !== '';
}

/**
 * Asks the admin API; the paths are in docs/reference/admin-api.md. What only asks goes on with the next node when one has died. What
 * changes something is never sent twice: nobody knows whether it was done.
 * A request is a method and a path, as 'GET /v1/status', with part() around each parameter.
 * @type {<const R extends Api.Request>(request: R & Api.Checked<R>, ...body: Api.Body<R>) => Promise<Api.Reply<R>>}
 */
export const ask = (request, ...body) => /** @type {any} */ (exchange(request, body.at(0), PATIENCE).then((reply) => reply.body));

/**
 * As ask() without a body, but with the cursor of the next page: percent-encoded, and empty on the last.
 * @template {Api.Request} const R
 * @param {R & Api.Checked<R>} request
 * @returns {Promise<{body: Api.Reply<R>, next: string}>}
 */
export const askPage = (request, timeoutMillis = PATIENCE) => /** @type {any} */ (exchange(request, undefined, timeoutMillis));

async function exchange(/** @type {string} */ request, /** @type {unknown} */ body, /** @type {number} */ timeoutMillis) {
  const isQuestion = request.startsWith('GET ');
  const {node} = state;
  try {
    return await send(node, request, body, timeoutMillis);
  } catch (failure) {
    if (!(failure instanceof Silent)) {
      throw failure;
    }
    const isAnyThere = await seek();
    if (isQuestion && isAnyThere && state.node !== node) {
      return send(state.node, request, body, timeoutMillis);
    }
    throw isQuestion
      ? failure
      : new Refused(t(isAnyThere ? 'outcomeUnknown' : 'outcomeUnknownAlone', failure.message));
  }
}

/** A node said nothing, or not all. */
class Silent extends Refused {}

async function send(/** @type {string} */ node, /** @type {string} */ request, /** @type {unknown} */ body, /** @type {number} */ timeoutMillis) {
  const [method, path] = request.split(' ');
  const name = node === '' ? location.host : new URL(node).host;
  const response = await fetch(node + path, {
    method,
    headers: state.token ? {Authorization: `Bearer ${state.token}`} : {'X-Staffetta-Console': '1'},
    // One that only asks waits for nobody: a node may hang, and then the page would show for ever what was.
    signal: method === 'GET' ? AbortSignal.timeout(timeoutMillis) : undefined,
    body: body === undefined ? undefined : typeof body === 'string' ? body : JSON.stringify(body),
  }).catch(() => {
    throw new Silent(t('notResponding', name));
  });
  const failIncomplete = () => Promise.reject(new Silent(t('incomplete', name)));
  if (response.ok && response.headers.get('Content-Type') === 'application/zip') {
    return {body: await download(response).catch(failIncomplete), next: ''};
  }
  const text = await response.text().catch(failIncomplete);
  if (response.status === 401) {
    forgetToken();
  }
  if (!response.ok) {
    throw new (response.status === 404 ? NotFound : response.status < 500 ? Rejected : Refused)(messageOf(text) ?? t('httpStatus', response.status));
  }
  return {body: response.headers.get('Content-Type')?.startsWith('application/json') ? JSON.parse(text) : text, next: response.headers.get('Next-Cursor') ?? ''};
}

/** Keeps state.downloadedBytes up to date while the body arrives. */
function download(/** @type {Response} */ response) {
  let downloadedBytes = 0;
  const counter = new TransformStream({
    transform(chunk, output) {
      downloadedBytes += chunk.length;
      change({downloadedBytes});
      output.enqueue(chunk);
    },
  });
  return new Response(response.body?.pipeThrough(counter), {headers: response.headers}).blob().finally(() => change({downloadedBytes: 0}));
}

function messageOf(/** @type {string} */ text) {
  try {
    return JSON.parse(text).message;
  } catch {
    return undefined;
  }
}

/** A part of a path or a query. */
export const part = /** @type {(value: string | number) => Api.Part} */ (encodeURIComponent);

/** Repeats a change that is made to some at a time until it is made to all. */
export async function untilDone(/** @type {Api.RequestFor<Api.QueueAdminChanged>} */ request) {
  const total = {changed: 0, busy: 0, held: 0, silent: 0};
  for (let next = /** @type {string | null} */ (''); next !== null; ) {
    const separator = request.includes('?') ? '&' : '?';
    const some = await ask(/** @type {typeof request} */ (next ? `${request}${separator}after=${part(next)}` : request));
    for (const count of /** @type {(keyof typeof total)[]} */ (Object.keys(total))) {
      total[count] += some[count];
    }
    next = some.next;
  }
  return total;
}
