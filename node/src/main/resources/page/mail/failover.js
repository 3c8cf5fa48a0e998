import {isAnotherNode} from '../parts/nodes.js';
import {state} from '../parts/state.js';
import {decoded} from '../parts/text.js';

// When its node fails, webmail moves to another origin and takes the open draft along in the URL. Anybody can write such
// a URL. Only the referrer, which the browser sets, shows that it comes from webmail on another node.

const KEPT = 'staffetta-letter';

/**
 * Goes to webmail on another node with the draft that this browser has stored.
 * @param {string} origin
 */
export function moveToNode(origin) {
  const draft = localStorage.getItem(KEPT) ?? '';
  localStorage.removeItem(KEPT);
  state.letter = null;
  // The only navigation from our pages that has a referrer: their policy is no-referrer.
  const link = document.createElement('a');
  link.referrerPolicy = 'origin';
  link.href = `${origin}/#/carry/${encodeURIComponent(draft)}/${encodeURIComponent(location.hash)}`;
  link.click();
}

/** Stores the draft in the URL, if there is one. Unless another node sent it, it is marked as only prefilling the form. */
export function takeCarriedDraft() {
  const [kind, draft = '', place = ''] = location.hash.slice(2).split('/').map(decoded);
  if (kind !== 'carry') {
    return;
  }
  history.replaceState(null, '', place.startsWith('#/') && !place.startsWith('#/carry') ? place : '#');
  const fields = parseObject(draft);
  if (fields && !localStorage.getItem(KEPT)) {
    localStorage.setItem(KEPT, JSON.stringify(isFromAnotherNode() ? fields : prefillOf(fields)));
  }
}

/** A reload keeps the referrer of the first load, while the fragment may have changed since. */
function isFromAnotherNode() {
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  return navigation?.type === 'navigate' && Boolean(document.referrer) && isAnotherNode(new URL(document.referrer).origin);
}

/**
 * @param {string} json
 * @returns {Record<string, unknown> | null}
 */
function parseObject(json) {
  try {
    const value = JSON.parse(json);
    return typeof value === 'object' ? value : null;
  } catch {
    return null;
  }
}

/**
 * What the user sees in the form, and nothing that names a stored object: no draft, Message-ID, blob or answered message.
 * @param {Record<string, unknown>} fields
 */
function prefillOf(fields) {
  const text = (/** @type {string} */ name) => (typeof fields[name] === 'string' ? fields[name] : '');
  return {
    isPrefilled: true, owner: text('owner') || undefined,
    to: text('to'), cc: text('cc'), bcc: text('bcc'), subject: text('subject'), html: text('html'), text: '', files: [],
  };
}
