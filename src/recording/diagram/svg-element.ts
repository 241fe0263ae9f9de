/** Formats SVG elements with their attributes, and escapes text. */
import { printable } from '../../views/words/printable.js';

export type Attributes = { readonly [name: string]: string | number };

/** Formats an element. `content` is markup, so text in it must be escaped already. */
export function element(name: string, attributes: Attributes, content = ''): string {
  const written = Object.entries(attributes)
    .map(([key, value]) => ` ${key}="${typeof value === 'number' ? roundedText(value) : escapeXml(value)}"`)
    .join('');
  return content === '' ? `<${name}${written}/>` : `<${name}${written}>${content}</${name}>`;
}

export const textElement = (attributes: Attributes, text: string): string =>
  element('text', attributes, escapeXml(text));

const xmlEntities: { readonly [character: string]: string } = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/**
 * Escapes markup. Characters that XML forbids are dropped: control characters, lone surrogates and two noncharacters.
 */
export function escapeXml(text: string): string {
  return printable(text)
    .replace(/[\p{Surrogate}\ufffe\uffff]/gu, '')
    .replace(/[&<>"]/g, (character) => xmlEntities[character] ?? '');
}

const roundedText = (value: number): string => String(Math.round(value * 10) / 10);
