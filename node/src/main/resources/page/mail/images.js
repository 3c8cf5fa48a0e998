import {downloadPath} from './jmap.js';
import {reach} from './reach.js';

/**
 * Downloads an inline image and returns a URL for an img element.
 *
 * A blob: URL has our origin and none of the download's protective headers, so it only ever gets a raster type. SVG can
 * contain script: it becomes a data: URL, whose origin is opaque when it is opened in a tab of its own.
 * @param {{blobId: string, type: string, name?: string | null}} part
 * @returns {Promise<string>}
 */
export async function imageUrl(part) {
  const bytes = await (await reach(downloadPath(part))).arrayBuffer();
  if (!/^image\/svg\+xml$/i.test(part.type)) {
    // Browsers detect the raster format from the content, whichever of them is named.
    return URL.createObjectURL(new Blob([bytes], {type: /^image\/(?:jpeg|gif|webp|avif|bmp)$/i.test(part.type) ? part.type : 'image/png'}));
  }
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(new Blob([bytes], {type: 'image/svg+xml'}));
  });
}
