// Between text and the HTML of a letter.

/** Text as HTML that shows it so. */
export const escaped = (/** @type {string} */ text) =>
  text.replace(/[&<>"']/g, (one) => `&#${one.charCodeAt(0)};`).replace(/\r\n?|\n/g, '<br>').replace(/ {2}/g, ' &nbsp;');

/** Whether nothing is lost without HTML. */
export const isPlain = (/** @type {string} */ html) => !/<(?!\/?(?:div|p|br)\b)|<[^>]*\s(?:style="[^"]|align=|dir="rtl)/i.test(html);

const BLOCKS = /^(?:DIV|P|UL|OL|LI|H[1-6]|TABLE|TR|BLOCKQUOTE|PRE|HR|DETAILS|SECTION|ARTICLE|HEADER|FOOTER)$/;

const isBlockNode = (/** @type {Node | null} */ node) => BLOCKS.test(node?.nodeName ?? '');

const hasMargin = (/** @type {Node} */ node) => node.nodeName === 'P' && !/margin(?:-bottom)?: ?0[a-z]*(?:;|$)/i.test(/** @type {Element} */ (node).getAttribute('style') ?? '');

/** What a letter says to who reads text only. */
export const textOf = (/** @type {Node} */ root) => `${linesOf(root).replace(/\u00a0/g, ' ').replace(/[ \t]+\n/g, '\n').trimEnd()}\n`;

/** @returns {string} */
function linesOf(/** @type {Node} */ node) {
  if (node.nodeType === Node.TEXT_NODE) {
    return node.parentElement?.closest('pre') ? node.nodeValue ?? '' : (node.nodeValue ?? '').replace(/[ \t\r\n]+/g, ' ');
  }
  const element = /** @type {HTMLElement} */ (node);
  const {tagName} = element;
  if (tagName === 'BR') {
    return '\n';
  }
  if (/^(?:STYLE|SCRIPT|TITLE|SUMMARY)$/.test(tagName)) {
    return '';
  }
  if (tagName === 'TR') {
    return [...element.children].map((cell) => linesOf(cell).trim()).join('\t');
  }
  let text = '';
  for (const child of element.childNodes) {
    const isBlock = isBlockNode(child);
    // White space between blocks, or between the rows of a table, is not text.
    const isGap = /^[ \t\r\n]*$/.test(child.nodeValue ?? '') && [child.previousSibling, child.nextSibling].some(isBlockNode);
    const piece = child.nodeType === Node.TEXT_NODE && (isGap || /^T(?:ABLE|HEAD|BODY|FOOT)$/.test(tagName)) ? '' : linesOf(child);
    text += isBlock && text && !text.endsWith('\n') ? `\n${piece}` : piece;
    text += isBlock && !text.endsWith('\n') ? '\n' : '';
    text += hasMargin(child) ? '\n' : '';
  }
  const link = tagName === 'A' ? element.getAttribute('href') : null;
  return tagName === 'LI'
    ? `${element.parentElement?.tagName === 'OL' ? `${[...element.parentElement.children].indexOf(element) + 1}.` : '-'} ${text}`
    : tagName === 'IMG'
      ? element.getAttribute('alt') ?? ''
      : tagName === 'BLOCKQUOTE'
        ? text.trimEnd().replace(/^(?=>)/gm, '>').replace(/^(?!>)/gm, '> ')
        : link && !link.startsWith('#') && !text.includes(link.replace(/^mailto:/, '')) ? `${text} <${link}>` : text;
}
