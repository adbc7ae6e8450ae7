/**
 * Tests the packaged program. The tests unpack the tar, run it as an operator does, and kill its
 * processes. They compute the expected results independently, without Bindery's own code.
 */
package bindery.deploy;
