/** The catalogue of the {@code MR-…} codes: what each means, and what to do about it. */
package dev.millrace.codes;
