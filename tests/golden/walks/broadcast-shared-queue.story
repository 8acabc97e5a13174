     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.892 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.893 s  server14 passes job 1 on to queue (a).
    10.895 s  server16 passes job 5 on to queue (a).
    11.784 s  server14 passes job 2 on to queue: only the header, as the pages are already there (a).
    11.784 s  server14 passes job 3 on to queue: only the header, as the pages are already there (a).
    11.784 s  server14 passes job 4 on to queue: only the header, as the pages are already there (a).
    11.785 s  queue confirms to server14 that it has job 1 on disk (d).
    11.785 s  server14 accepts job 1.
    11.785 s  queue gives server15 job 2 to send (a).
    11.785 s  queue gives server14 job 1 to send (a).
    11.785 s  queue gives server16 job 3 to send: only the header, as the pages are already there (a).
    11.785 s  queue notifies pc53 that job 4 has been received (e).
    11.790 s  queue confirms to server16 that it has job 5 on disk (d).
    11.790 s  queue notifies ws55 that job 5 has been received (e).
    11.794 s  server16 accepts job 5.
    12.678 s  queue confirms to server14 that it has job 2 on disk (d).
    12.678 s  queue confirms to server14 that it has job 3 on disk (d).
    12.678 s  queue confirms to server14 that it has job 4 on disk (d).
    12.679 s  server14 accepts job 2.
    12.679 s  server14 accepts job 3.
    12.679 s  server14 accepts job 4.
    27.610 s  server16 starts sending job 3 to fax59 (k).
    28.500 s  server15 starts sending job 2 to fax58 (k).
    28.500 s  server14 starts sending job 1 to fax57 (k).
    44.754 s  Page 1 of job 3 is confirmed at server16.
    45.644 s  Page 1 of job 2 is confirmed at server15.
    45.644 s  Page 1 of job 1 is confirmed at server14.
    92.462 s  Page 2 of job 3 is confirmed at server16.
    92.462 s  Job 3 is delivered after 1 min 22 s.
    93.353 s  Page 2 of job 2 is confirmed at server15.
    93.353 s  Job 2 is delivered after 1 min 23 s.
    93.353 s  Page 2 of job 1 is confirmed at server14.
    93.353 s  Job 1 is delivered after 1 min 23 s.
    94.790 s  server16 tells queue that job 3 has been sent (m).
    94.791 s  server16 can take a fax from queue (l).
    94.794 s  queue acknowledges server16's message about job 3 (y).
    94.794 s  queue tells pc52 that job 3 has been sent (m).
    95.681 s  server15 tells queue that job 2 has been sent (m).
    95.681 s  server14 tells queue that job 1 has been sent (m).
    95.682 s  server15 can take a fax from queue (l).
    95.682 s  server14 can take a fax from queue (l).
    95.682 s  queue acknowledges server15's message about job 2 (y).
    95.682 s  queue tells pc52 that job 2 has been sent (m).
    95.682 s  queue acknowledges server14's message about job 1 (y).
    95.682 s  queue tells pc52 that job 1 has been sent (m).
   131.787 s  pc53 asks server14 for the image of job 4 (f).
   131.788 s  server14 forwards pc53's request for the image of job 4 to queue (g).
   132.473 s  queue sends pc53 the image of job 4 (a).
   132.920 s  Job 4 is delivered after 2 min 03 s.
   132.920 s  queue tells server14 that the client has the image of job 4 (h).
   191.794 s  ws55 asks server16 for the image of job 5 (f).
   191.795 s  server16 forwards ws55's request for the image of job 5 to queue (g).
   192.482 s  queue sends ws55 the image of job 5 (a).
   192.932 s  Job 5 is delivered after 3 min 03 s.
   192.932 s  queue tells server16 that the client has the image of job 5 (h).
