package bindery.http;

/** Represents the response to a request: complete or streamed. */
public sealed interface Page permits PageResponse, StreamedPage {}
