import {decoded} from '../parts/text.js';

/** Attributes by which HTML and SVG load something. */
const LOADING = ['src', 'srcset', 'background', 'poster', 'data', 'action', 'formaction', 'ping', 'longdesc', 'lowsrc', 'dynsrc', 'codebase', 'classid', 'profile', 'manifest', 'imagesrcset', 'xlink:href'];
const ELSEWHERE = /^\s*(?:https?:)?[\\/]{2}/i;
/** Where a link may lead: nowhere below this page. */
const LINK = /^\s*(?:https?:|mailto:|tel:|#|[\\/]{2})/i;
/** Word hides its styles from browsers that know none, and the cleaning takes what begins like a comment. */
const HIDDEN_STYLE = /(<style[^>]*>)\s*<!--|-->\s*(?=<\/style)/gi;
const NOT_TAKEN = ['form', 'input', 'button', 'select', 'textarea', 'option', 'audio', 'video', 'dialog', 'marquee', 'link', 'meta', 'base', 'iframe', 'object', 'embed', 'template', 'slot'];

/** Whether there are pictures that a click would show. */
export const hasPictures = (/** @type {string} */ text) => /(?:\b(?:src|srcset|background)\s*=\s*["']?|url\(\s*["']?)\s*(?:https?:)?\/\//i.test(text);

/** It is large, and only needed when somebody reads HTML: loaded once, at the user's first click or key. */
let purifier = /** @type {Promise<any> | null} */ (null);
export const prepare = () => (purifier ??= import('../lib/dompurify/dist/purify.es.js').then((module) => module.default));

/**
 * A document without anything that runs, asks or loads.
 * @param {string} text
 * @param {boolean} withPictures those from elsewhere stay
 * @param {(cid: string) => string} inline where a picture of the mail itself is
 * @returns {Promise<HTMLElement>}
 */
export async function cleaned(text, withPictures, inline) {
  const purify = await prepare();
  purify.removeAllHooks();
  purify.addHook('afterSanitizeAttributes', (/** @type {Element} */ element) => {
    for (const name of LOADING) {
      const value = element.getAttribute(name);
      if (value === null) {
        continue;
      }
      const own = /^\s*cid:(.+)$/i.exec(value);
      if (own && name === 'src') {
        element.setAttribute(name, inline(decoded(own[1].trim())));
      } else if (!(withPictures && ELSEWHERE.test(value)) && !/^\s*data:image\//i.test(value)) {
        element.removeAttribute(name);
      }
    }
    const link = element.getAttribute('href');
    if (link !== null && !(/^(?:a|area)$/.test(element.localName) && LINK.test(link))) {
      element.removeAttribute('href');
    } else if (link !== null && !link.startsWith('#')) {
      element.setAttribute('target', '_blank');
      element.setAttribute('rel', 'noreferrer noopener');
      element.setAttribute('title', link);
    }
  });
  return purify.sanitize(text.replace(HIDDEN_STYLE, '$1'), {
    WHOLE_DOCUMENT: true,
    RETURN_DOM: true,
    FORBID_TAGS: NOT_TAKEN,
    FORBID_ATTR: ['autofocus', 'contenteditable', 'tabindex', 'accesskey', 'is', 'slot', 'popover'],
    ALLOW_DATA_ATTR: false,
  });
}

/** What the reader's own colours would spoil: a letter that has colours of its own stands on white. */
export const hasColours = (/** @type {string} */ text) => /(?:bgcolor|background(?:-color)?|[^-]color)\s*[:=]/i.test(text);
