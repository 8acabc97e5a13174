    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.223 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.223 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.224 s  server14 accepts job 1.
    10.224 s  server14 notifies pc53 that job 1 has been received (e).
    10.224 s  server14 accepts job 2.
    10.224 s  server15 notifies ws54 that job 2 has been received (e).
    10.224 s  server14 accepts job 3.
    10.224 s  server16 notifies ws55 that job 3 has been received (e).
    60.000 s  Job 1 moves from server14 to server15 instantly.
    60.000 s  Job 2 moves from server14 to server15 instantly.
    60.000 s  Job 3 moves from server14 to server15 instantly.
    60.000 s  server14 goes down.
   130.225 s  pc53 asks server15 for the image of job 1 (f).
   131.252 s  server15 sends pc53 the image of job 1 (a).
   131.476 s  Job 1 is delivered after 2 min 01 s.
   250.225 s  ws54 asks server15 for the image of job 2 (f).
   251.252 s  server15 sends ws54 the image of job 2 (a).
   251.477 s  Job 2 is delivered after 4 min 01 s.
   610.000 s  server15 deletes job 3: it has expired.
   610.000 s  Job 3 fails after 10 min 00 s.
