import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {writeTo} from './draft.js';
import {imageUrl} from './images.js';
import {quoteIn, splitQuote} from './quotes.js';
import {cleaned, hasColours} from './sanitize.js';
import {TRUSTED_SENDERS} from './storage.js';
import {t} from './texts.js';

/**
 * What a stranger wrote, as HTML. Three walls, each enough by itself: it is cleaned; it stands in a frame that runs no
 * script; and the frame's own policy lets it load nothing. Pictures from elsewhere would tell their sender who reads, when
 * and where: the other frame, which allows them, is taken after a click.
 */

/** As its path in this build says: beside this file. */
const file = (/** @type {string} */ name) => new URL(`../${name}`, import.meta.url).pathname;
export const FRAME = file('letter.html');
const FRAME_WITH_PICTURES = file('letter-with-pictures.html');
export const SANDBOX = 'allow-same-origin allow-modals allow-popups allow-popups-to-escape-sandbox';

/** What is quoted in still more quotes goes no further to the side. */
const DEEPEST = 8;

const STYLE = `
  html { overflow: auto hidden; height: auto !important; }
  body { margin: 0; padding: 1px; font: 15px/1.55 system-ui, "Segoe UI", "Noto Sans", sans-serif; overflow-wrap: anywhere; }
  body > p:first-child { margin-block-start: 0; }
  img { max-width: 100%; }
  img:not([width][height]) { height: auto; }
  img:not([src]) { display: inline-block; position: relative; }
  img:not([src])::after { content: attr(alt); position: absolute; inset: 0; display: grid; place-items: center; overflow: hidden; background: #e8ebee; color: #5f656d; font: 13px system-ui, sans-serif; }
  table { max-width: 100%; }
  pre { white-space: pre-wrap; }
  blockquote { margin: .5em 0; padding-inline-start: .9em; border-inline-start: 2px solid #8886; }
  ${'blockquote '.repeat(DEEPEST)} { margin-inline: 0 !important; padding-inline: 0 !important; border: 0 !important; }
  details > summary { cursor: pointer; width: fit-content; padding: 0 .7em; border-radius: 9px; background: #8883; list-style: none; margin: .6em 0; }
  .printed details > summary { display: none; }
  .printed.alone { overflow: visible; }`;

/** The letter in its frame, as high as it is. @param {any} mail */
export function letterView(mail, /** @type {string} */ text, /** @type {boolean} */ withPictures) {
  const filled = (/** @type {Event} */ event) => fill(/** @type {HTMLIFrameElement} */ (event.target), mail, text, withPictures);
  return html`<div class="frame"><iframe class="letter ${hasColours(text) ? 'coloured' : ''}" title=${t('letter')} sandbox=${SANDBOX} referrerpolicy="no-referrer"
    src=${withPictures ? FRAME_WITH_PICTURES : FRAME} @load=${filled}></iframe></div>`;
}

async function fill(/** @type {HTMLIFrameElement} */ frame, /** @type {any} */ mail, /** @type {string} */ text, /** @type {boolean} */ withPictures) {
  const parts = new Map(mail.attachments.concat(mail.htmlBody).filter((/** @type {any} */ part) => part.cid).map((/** @type {any} */ part) => [part.cid, part]));
  /** @type {Map<string, any>} by what stands in their place until they are there */
  const wanted = new Map();
  const clean = await cleaned(text, withPictures, (cid) => {
    const place = `data:image/gif;base64,R0lGODlhAQABAAAAACwAAAAAAQABAAA=#${wanted.size}`;
    wanted.set(place, parts.get(cid));
    return place;
  });
  const page = frame.contentDocument;
  if (!page) {
    return;
  }
  ignoreDarkRules(clean);
  page.replaceChild(page.importNode(clean, true), page.documentElement);
  const style = page.createElement('style');
  style.textContent = `* { color-scheme: ${hasColours(text) ? 'light' : 'light dark'} !important; } .printed, .printed * { color-scheme: light !important; } ${STYLE}`;
  page.head.prepend(style);
  page.body.dir ||= 'auto';
  foldQuote(page, mail.subject ?? '');
  keepRoom(page);
  const measure = () => fit(frame);
  page.addEventListener('load', measure, true);
  page.addEventListener('toggle', measure, true);
  page.addEventListener('click', followed);
  page.addEventListener('keydown', (event) => {
    // A shortcut may move the focus into a field, which must not get its character.
    if (!dispatchEvent(new KeyboardEvent('keydown', event)) && event.key.length === 1) {
      event.preventDefault();
    }
  });
  let width = 0;
  new ResizeObserver(([{contentRect}]) => {
    if (contentRect.width !== width) {
      width = contentRect.width;
      measure();
    }
  }).observe(/** @type {Element} */ (frame.parentElement));
  measure();
  frame.dispatchEvent(new Event('filled', {bubbles: true}));
  for (const image of page.images) {
    const part = wanted.get(image.src);
    if (part) {
      imageUrl(part).then((url) => (image.src = url), () => image.remove());
    }
  }
}

/** As high as the letter is; one that is too wide for the screen gets smaller, as on paper. */
export function fit(/** @type {HTMLIFrameElement} */ frame) {
  const page = frame.contentDocument;
  if (page?.body) {
    const {documentElement: root, body} = page;
    body.style.zoom = '';
    for (const image of page.images) {
      if (image.clientWidth < Number(image.getAttribute('width'))) {
        image.style.height = 'auto';
      }
    }
    if (root.scrollWidth > root.clientWidth + 1) {
      body.style.zoom = String(Math.max(0.4, root.clientWidth / root.scrollWidth));
    }
    frame.style.height = `${Math.max(24, root.offsetHeight, body.scrollHeight)}px`;
    frame.parentElement?.style.setProperty('--height', frame.style.height);
  }
}

/** Height of a picture of which only the width is known. */
const LOW = 40;

/** Pictures that are not loaded take the room that they would, so that the rest stands where it belongs. */
function keepRoom(/** @type {Document} */ page) {
  for (const image of page.querySelectorAll('img:not([src])')) {
    const [width, height] = ['width', 'height'].map((name) => parseInt(image.getAttribute(name) ?? '', 10));
    if (width > 0) {
      const text = (image.getAttribute('alt') ?? '').replace(/\p{C}/gu, ' ').replace(/[&<]/g, (one) => `&#${one.charCodeAt(0)};`);
      image.setAttribute('src', `data:image/svg+xml,${encodeURIComponent(
        `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height || LOW}"><rect width="100%" height="100%" fill="#e8ebee"/>
          <text x="50%" y="50%" text-anchor="middle" dominant-baseline="middle" font-family="system-ui, sans-serif" font-size="13" fill="#5f656d">${text}</text></svg>`)}`);
    }
  }
}

/** Hides the quoted history behind a click. */
function foldQuote(/** @type {Document} */ page, /** @type {string} */ subject) {
  const quote = quoteIn(page.body, subject);
  if (quote) {
    const details = page.createElement('details');
    const summary = page.createElement('summary');
    summary.textContent = '•••';
    summary.setAttribute('aria-label', t('quoted'));
    details.append(summary, quote.extractContents());
    quote.insertNode(details);
  }
}

/** A message with colours is shown on white, so its own rules for a dark screen must not apply. */
function ignoreDarkRules(/** @type {HTMLElement} */ root) {
  const light = (/** @type {string} */ css) =>
    css.replace(/\(\s*prefers-color-scheme\s*:\s*(dark|light)\s*\)/gi, (_, scheme) => (/dark/i.test(scheme) ? '(max-width: 0px)' : '(min-width: 0px)'));
  root.querySelectorAll('style').forEach((style) => (style.textContent = light(style.textContent ?? '')));
  root.querySelectorAll('[media]').forEach((element) => element.setAttribute('media', light(element.getAttribute('media') ?? '')));
}

/** Who clicks an address writes to it here. */
function followed(/** @type {Event} */ event) {
  const link = /** @type {Element} */ (event.target).closest?.('a[href^="mailto:" i]')?.getAttribute('href');
  if (link) {
    event.preventDefault();
    writeTo(link);
  }
}

/** Lines of a letter that is text: links can be followed, and what is answered is folded. */
export function textView(/** @type {string} */ text, /** @type {string} */ subject) {
  const [own, quote, rest] = splitQuote(text, subject);
  return html`<div class="text" dir="auto">${linked(own)}</div>
    ${quote ? html`<details class="text quoted"><summary aria-label=${t('quoted')}>•••</summary><div dir="auto">${linked(quote)}</div></details>` : ''}
    ${rest ? html`<div class="text" dir="auto">${linked(rest)}</div>` : ''}`;
}

export const linked = (/** @type {string} */ text) =>
  text.split(/(https?:\/\/[^\s<>"']*[^\s<>"'.,;:!?)\]])/).map((piece, index) => (index % 2 ? html`<a href=${piece} target="_blank" rel="noreferrer noopener">${piece}</a>` : piece));

export const isTrusted = (/** @type {string} */ sender) => state.picturesOf.has(sender.toLowerCase());
export function trust(/** @type {string} */ sender, isOn = true) {
  const picturesOf = new Set(state.picturesOf);
  isOn ? picturesOf.add(sender.toLowerCase()) : picturesOf.delete(sender.toLowerCase());
  localStorage.setItem(TRUSTED_SENDERS, JSON.stringify([...picturesOf]));
  change({picturesOf});
}
