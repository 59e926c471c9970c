// Package shapes fills a member's memory for keys with data of one shape, until
// the member refuses more. The full member must then start again, send its data
// to a member of the same size, delete it, compact, and accept writes again.
package shapes
