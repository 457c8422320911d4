/** The chart library. The build replaces this file with the parts of it that the charts use. */
export { parse, View } from 'vega';
export { compile } from 'vega-lite';
