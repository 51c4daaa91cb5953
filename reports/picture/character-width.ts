/** Width of a character in the labels of pictures, in pixels. */
export const CHARACTER = 7.3;
