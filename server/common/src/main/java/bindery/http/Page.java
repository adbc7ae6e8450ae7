package bindery.http;

/** Represents the response to a request: complete, or streamed while it is computed. */
public sealed interface Page permits PageResponse, StreamedPage {}
